"""Runs every scenario in every language on three nodes. The argument is the installation folder."""

import sys
import traceback
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from machines import Machine, Shell, create_network, eventually
from scenarios import SCENARIOS, Network


class Function:
    """The guides in one language, with an instance on every machine."""

    def __init__(self, language: str, command: list[str], machines: list[Machine]) -> None:
        self.language = language
        self.shells = [Shell(machine, command, language) for machine in machines]
        self.failures: list[str] = []
        #: The unfinished scenarios, with the state of the network that each waits for.
        self.waiting = {
            scenario.__name__: (scenario(*self.shells), Network.CONNECTED) for scenario in SCENARIOS
        }

    def advance(self, network: Network) -> None:
        for name, (steps, wanted) in list(self.waiting.items()):
            if wanted is not network:
                continue
            try:
                self.waiting[name] = (steps, next(steps))
            except StopIteration:
                del self.waiting[name]
                print(f"  passed: {name} in {self.language}\n", end="", flush=True)
            except AssertionError:
                del self.waiting[name]
                self.failures.append(
                    f"FAILED: {name} in {self.language}, {network.value}\n{traceback.format_exc()}"
                )


def change_network(network: Network, machines: list[Machine]) -> None:
    _, b, c = machines
    if network is Network.C_CUT_OFF:
        c.disconnect()
    elif network is Network.ALL_CUT_OFF:
        b.disconnect()
        eventually(lambda: [machine.reachable_peers() for machine in machines], [0, 0, 0])
    else:
        b.reconnect()
        c.reconnect()
        eventually(lambda: [machine.reachable_peers() for machine in machines], [2, 2, 2])


def run(work: Path, machines: list[Machine]) -> None:
    class_path = f"{work}/java/target/classes:{work}/java/target/dependency/*"
    commands = {
        # JVMs in other PID namespaces can share a file of performance data, which prints a warning.
        "java": ["java", "-XX:-UsePerfData", "-cp", class_path, "guides.Shell"],
        "typescript": ["node", f"{work}/typescript/dist/shell.js"],
        "python": [f"{work}/python/.venv/bin/python", f"{work}/python/shell.py"],
    }
    eventually(lambda: all(machine.is_ready() for machine in machines), True)
    functions = [Function(language, command, machines) for language, command in commands.items()]
    shells = [shell for function in functions for shell in function.shells]
    for shell in shells:
        shell.sync("shop", peers=2)  # every node knows that the others run the function

    with ThreadPoolExecutor(len(functions)) as threads:
        for network in Network:
            change_network(network, machines)
            print(network.value, flush=True)
            list(threads.map(partial(Function.advance, network=network), functions))

    failures = [failure for function in functions for failure in function.failures]
    assert not failures, "\n" + "\n".join(failures)
    assert not any(function.waiting for function in functions), "a scenario did not finish"
    for shell in shells:
        shell.close()


def main(work: Path) -> None:
    create_network()
    machines = [Machine(f"node-{name}", number, work) for number, name in enumerate("abc", 1)]
    try:
        run(work, machines)
    except Exception:
        for machine in machines:
            print(f"log of {machine.name}:\n{machine.log.read_text()}", file=sys.stderr)
        raise


if __name__ == "__main__":
    main(Path(sys.argv[1]))
