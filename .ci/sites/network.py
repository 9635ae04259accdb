"""A cloud network, and remote machines that reach it over slow links and can only dial out."""

import ctypes
import fcntl
import os
import select
import struct
import subprocess
import threading
import time
from collections import deque
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

DELAY_SECONDS = 0.05
TUNSETIFF = 0x400454CA
IFF_TUN_WITHOUT_HEADER = 0x1001


def run(command: str, namespace: str = "") -> None:
    entrance = ["ip", "netns", "exec", namespace] if namespace else []
    subprocess.run([*entrance, *command.split()], check=True)


def inside[T](namespace: str, action: Callable[[], T]) -> T:
    """Runs an action on a thread in a network namespace. Its sockets stay in that namespace."""

    def enter() -> T:
        descriptor = os.open(f"/run/netns/{namespace}", os.O_RDONLY)
        try:
            assert ctypes.CDLL(None).setns(descriptor, 0) == 0, f"cannot enter {namespace}"
        finally:
            os.close(descriptor)
        return action()

    with ThreadPoolExecutor(1) as thread:
        return thread.submit(enter).result()


def open_tunnel(name: str) -> int:
    descriptor = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(descriptor, TUNSETIFF, struct.pack("16sH", name.encode(), IFF_TUN_WITHOUT_HEADER))
    return descriptor


class Link:
    """Delays each IP packet, and counts the bytes. It needs no netem, which some kernels lack."""

    def __init__(self, one: int, other: int) -> None:
        self.bytes = 0
        self.is_cut = False
        self._other_end = {one: other, other: one}
        threading.Thread(target=self._carry, daemon=True).start()

    def _carry(self) -> None:
        in_flight: deque[tuple[float, int, bytes]] = deque()
        while True:
            wait = max(0, in_flight[0][0] - time.monotonic()) if in_flight else None
            for end in select.select(list(self._other_end), [], [], wait)[0]:
                packet = os.read(end, 65536)
                if not self.is_cut and packet[0] >> 4 == 4:
                    self.bytes += len(packet)
                    due = time.monotonic() + DELAY_SECONDS
                    in_flight.append((due, self._other_end[end], packet))
            while in_flight and in_flight[0][0] <= time.monotonic():
                os.write(*in_flight.popleft()[1:])


class Network:
    """The caller must have its own mount and network namespaces, which become the router's."""

    def __init__(self) -> None:
        assert os.getpid() == 1, "start this program through .ci/sites/run"
        run("mount -t tmpfs none /run")  # `ip netns` keeps its names there
        with open("/proc/sys/net/ipv4/ip_forward", "w") as setting:
            setting.write("1")
        run("ip link add cloud up type bridge")
        run("ip address add 10.0.0.254/24 dev cloud")
        run("nft add table ip router")
        run("nft add chain ip router forward { type filter hook forward priority 0 ; }")
        run("nft add rule ip router forward ip daddr 10.1.0.0/16 ct state new drop")
        self._machines = 0
        self._lans: list[str] = []

    def add_cloud_machine(self, name: str) -> str:
        """Returns the machine's address."""
        address = f"10.0.0.{self._add(name, 'cloud')}"
        run(f"ip address add {address}/24 dev eth0", name)
        run("ip route add default via 10.0.0.254", name)
        return address

    def add_remote_machine(self, name: str, lan: str) -> tuple[str, Link]:
        """Returns the machine's address on its own LAN, and its link to the cloud."""
        if lan not in self._lans:
            self._lans.append(lan)
            run(f"ip link add {lan} up type bridge")
        number = self._add(name, lan)
        address = f"192.168.{self._lans.index(lan)}.{number}"
        run(f"ip address add {address}/24 dev eth0", name)
        link = Link(open_tunnel(f"wan{number}"), inside(name, lambda: open_tunnel("wan")))
        run(f"ip link set wan{number} up")
        run(f"ip route add 10.1.0.{number} dev wan{number}")
        run(f"ip address add 10.1.0.{number}/32 dev wan", name)
        run("ip link set wan up", name)
        run("ip route add default dev wan", name)
        return address, link

    def _add(self, name: str, bridge: str) -> int:
        self._machines += 1
        port = f"port{self._machines}"
        run(f"ip netns add {name}")
        run(f"ip link add {port} up master {bridge} type veth peer name eth0 netns {name}")
        run("ip link set eth0 up", name)
        run("ip link set lo up", name)
        return self._machines
