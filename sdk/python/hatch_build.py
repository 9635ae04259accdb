"""Generates src/miso/_wire and src/miso/_blocking when the package is built.

Their sources are src/main/protobuf and src/miso/_aio. A source archive already contains both
packages. To generate them without a build, install grpcio-tools and run ``python hatch_build.py``.
"""

from __future__ import annotations

import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

HERE = Path(__file__).resolve().parent
CONTRACT = HERE.parent.parent / "src" / "main" / "protobuf" / "miso"
FILES = {"node.proto": "node/v1/node.proto", "session.proto": "session/v1/session.proto"}

# Its code works with protobuf 7.35.1 and newer, below 8; pyproject.toml says so as well.
COMPILER = "grpcio-tools==1.86.1"

# Names of our own: a program may have code generated from the contract beside this package.
# Members of objects stay encoded until they are wanted: in Python protobuf reads and writes 100
# levels of messages and cannot be told otherwise, and a value may need more. The wire is the same.
CHANGES = (
    ("package miso.session.v1;", "package miso_sdk.session;"),
    ("package miso.node.v1;", "package miso_sdk.node;"),
    ("miso.node.v1.", "miso_sdk.node."),
    ('"miso/node/v1/node.proto"', '"miso/_wire/node.proto"'),
    ("map<string, Value> members", "map<string, bytes> members"),
)

# A second way to parse Results. Protobuf merges all occurrences of a singular message field, so
# each field of GroupResults becomes one list, and no Python object is created per group.
COLUMNS = """
message ResultColumns {
  message Merged {
    repeated uint32 crdt = 1;
    repeated uint64 first = 2;
    repeated sint64 counts = 3;
    repeated bytes results = 4;
  }
  Merged groups = 1;
}
"""

# These replacements, in this order, turn a module of the asyncio API into one of the blocking API.
TO_BLOCKING = (
    ("ask.answer(await way.send(ask))", "way.ask(ask)"),
    ("await ", ""),
    ("async def ", "def "),
    ("async for ", "for "),
    ("async with", "with"),
    ("__aexit__", "__exit__"),
    ("AsyncIterator", "Iterator"),
    ("AsyncContextManager", "ContextManager"),
    ("_aio_calls", "_blocking_calls"),
)


def generate(root: Path) -> None:
    generate_wire(root)
    generate_blocking(root / "src" / "miso")


def generate_blocking(package: Path) -> None:
    target = package / "_blocking"
    if target.exists():
        shutil.rmtree(target)
    target.mkdir()
    for source in (package / "_aio").glob("*.py"):
        text = source.read_text("utf-8")
        for old, new in TO_BLOCKING:
            text = text.replace(old, new)
        notice = f"# Generated from _aio/{source.name} by hatch_build.py. Do not edit.\n"
        (target / source.name).write_text(notice + text, "utf-8")


def generate_wire(root: Path) -> None:
    texts = {name: (CONTRACT / path).read_text("utf-8") for name, path in FILES.items()}
    for old, new in CHANGES:
        if not any(old in text for text in texts.values()):
            raise RuntimeError(f"no .proto file contains {old!r}; update hatch_build.py")
        texts = {name: text.replace(old, new) for name, text in texts.items()}
    texts["session.proto"] += COLUMNS
    with tempfile.TemporaryDirectory() as folder:
        wire = Path(folder, "miso", "_wire")
        wire.mkdir(parents=True)
        for name, text in texts.items():
            (wire / name).write_text(text, "utf-8")
        target = root / "src"
        (target / "miso" / "_wire").mkdir(exist_ok=True)
        (target / "miso" / "_wire" / "__init__.py").write_text("", "utf-8")
        subprocess.run(
            [sys.executable, "-m", "grpc_tools.protoc", f"-I{folder}"]
            + [f"--python_out={target}", f"--pyi_out={target}"]
            + [f"miso/_wire/{name}" for name in texts],
            check=True,
        )


class GeneratedCode(BuildHookInterface[Any]):
    PLUGIN_NAME = "custom"

    def dependencies(self) -> list[str]:
        return [COMPILER] if CONTRACT.is_dir() else []

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:  # noqa: ARG002
        if CONTRACT.is_dir():
            generate(Path(self.root))
        elif not Path(self.root, "src", "miso", "_wire").is_dir():
            raise RuntimeError(
                f"{CONTRACT} is missing. Build the SDK in a whole checkout of MISO, or install a "
                "package that `python -m build sdk/python` has built there."
            )


if __name__ == "__main__":
    generate(HERE)
