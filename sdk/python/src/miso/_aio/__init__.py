"""The classes that both APIs have, and that differ only in whether their methods are coroutines.

They are written once, in ``miso/_aio``. ``hatch_build.py`` generates ``miso/_blocking`` from them.
"""
