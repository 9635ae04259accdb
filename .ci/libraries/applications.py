"""Runs the programs of this folder against the function "jobs", and checks what they record."""

import subprocess
import time
import uuid
from collections import Counter
from pathlib import Path

from nodes import PATIENCE_SECONDS, seconds_until

CHANNELS = ("news", "__keyevent@0__:sadd")
JAVA = ["java", "-Xmx48m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", ".:jars/*"]
SUBSCRIBERS = {
    "ioredis": ["node", "ioredis.mjs"],
    "lettuce": [*JAVA, "Lettuce"],
    "go-redis": ["./goredis"],
}
SHARED = "sidekiq/shared"
QUEUES = ("bullmq", "sidekiq/backlog", "sidekiq/live", SHARED)
LIBRARY = """#!lua name=probes
redis.register_function('probe', function(keys)
  redis.call('SADD', keys[1], redis.call('INCR', 'probes'))
  return redis.call('PUBLISH', 'news', keys[1])
end)"""
# A primary requeues after 15 s. The check outlasts that, so that each repeat counts for its fault.
REQUEUE_SECONDS = 20
MIN_NEW_JOBS = 20
# For each machine and failure. Sidekiq resends one unanswered push, which has four live jobs or
# one of the backlog, and one live job may be requeued. BullMQ repeats the job whose lock it lost.
MAX_REPEATS = {"bullmq": 1, "sidekiq/backlog": 1, "sidekiq/live": 5}


def lines(file: Path) -> list[str]:
    return file.read_text().splitlines() if file.exists() else []


def redis(machine: str, host: str, *command: str) -> str:
    """Returns the reply or the error, or nothing if the connection ends."""
    client = ["ip", "netns", "exec", machine, "redis-cli", "-h", host]
    words = [*client, "--user", "jobs", "--pass", "any", *command]
    done = subprocess.run(words, check=False, capture_output=True, timeout=PATIENCE_SECONDS)
    return done.stdout.decode().strip()


class Applications:
    """All programs on each of some machines, which are network namespaces."""

    def __init__(self, work: Path, hosts: dict[str, str], requeues: bool = True) -> None:
        """`hosts` has the address under which each machine reaches its node."""
        self._programs = work / "libraries"
        self._records = work / "records"
        self._hosts = hosts
        self._workers: list[subprocess.Popen[bytes]] = []
        # Unlike the workers, these do not end by themselves.
        self._listeners: list[subprocess.Popen[bytes]] = []
        self._requeues = requeues
        self._failures = 0
        self._excused_losses: dict[str, set[str]] = {queue: set() for queue in QUEUES}
        self._excused_repeats: Counter[str] = Counter()
        for queue in QUEUES:
            (self._records / queue).mkdir(parents=True)

    def start(self) -> None:
        """Sets the parameter and loads the library only once, so both must survive failovers."""
        first = next(iter(self._hosts.items()))
        assert redis(*first, "CONFIG", "SET", "notify-keyspace-events", "Es") == "OK"
        assert redis(*first, "FUNCTION", "LOAD", LIBRARY) == "probes"
        for machine, host in self._hosts.items():
            bullmq = ["node", "bullmq.mjs", host, machine, str(self._records / "bullmq")]
            sidekiq = [
                *("env", f"REDIS_URL=redis://jobs:any@{host}", f"MACHINE={machine}"),
                f"RECORDS={self._records / 'sidekiq'}",
                *("sidekiq", "--require", "./worker.rb", "--concurrency", "1"),
            ]
            worker = [*sidekiq, "--queue", f"live-{machine}"]
            competitor = ["env", "ONLY_WORKS=true", *sidekiq, "--queue", "shared"]
            self._workers.append(self._start("bullmq", machine, bullmq))
            self._workers.append(self._start("sidekiq", machine, worker))
            self._listeners.append(self._start("sidekiq-shared", machine, competitor))
            for name, program in SUBSCRIBERS.items():
                command = [*program, host, str(self._records / f"{name}-{machine}"), *CHANNELS]
                self._listeners.append(self._start(name, machine, command))

    def _start(self, name: str, machine: str, command: list[str]) -> subprocess.Popen[bytes]:
        with (self._records / f"{name}-{machine}.log").open("w") as log:
            entered = ["ip", "netns", "exec", machine, *command]
            return subprocess.Popen(entered, cwd=self._programs, stdout=log, stderr=log)

    def await_messages(self, machines: list[str]) -> float:
        """Returns the seconds until each subscriber there has a new message and a new event."""
        probe = uuid.uuid4().hex
        expected = {f"{channel} {probe}" for channel in CHANNELS}
        files = [self._records / f"{name}-{each}" for name in SUBSCRIBERS for each in machines]

        def have_received() -> bool:
            self._assert_running()
            redis(machines[0], self._hosts[machines[0]], "FCALL", "probe", "1", probe)
            return all(expected <= set(lines(file)) for file in files)

        return seconds_until(have_received, f"the subscribers on {machines} receive", pause=0.2)

    def await_jobs(self, machines: list[str]) -> None:
        """Waits until each producer and each worker there has handled further jobs."""
        files = [
            self._records / queue / f"{kind}-{machine}"
            for queue in ("bullmq", "sidekiq/live", SHARED)
            for kind in ("added", "completed")
            for machine in machines
        ]
        targets = {file: len(lines(file)) + MIN_NEW_JOBS for file in files}

        def have_worked() -> bool:
            self._assert_running()
            return all(len(lines(file)) >= target for file, target in targets.items())

        seconds_until(have_worked, f"the queues on {machines} work", pause=0.2)

    def _assert_running(self) -> None:
        for process in self._workers + self._listeners:
            assert process.poll() is None, f"{process.args!r} has ended"

    def check_fetches(self, exposed: list[str]) -> None:
        """Requires that Sidekiq has run all live and shared jobs so far, after a fault.

        Each worker on an exposed machine may lose one job, or with MISO_REQUEUE repeat one.
        """
        self._failures += max(1, len(exposed))
        if self._requeues:
            self._check_requeues(exposed)
        else:
            self._check_losses(exposed)

    def _check_losses(self, exposed: list[str]) -> None:
        live = self._await_completion("sidekiq/live", max_lost=len(exposed))
        shared = self._await_completion(SHARED, max_lost=len(exposed))
        print(f"  lost live jobs: {sorted(live)}; lost shared jobs: {sorted(shared)}")
        losers = Counter(job.rsplit("-", 2)[0] for job in live)
        assert losers <= Counter(exposed), f"too many losses for a fault of {exposed}"
        assert not self._new_repeats(), f"jobs that two pops have returned: {self._new_repeats()}"
        self._excused_losses["sidekiq/live"] |= live
        self._excused_losses[SHARED] |= shared

    def _check_requeues(self, exposed: list[str]) -> None:
        time.sleep(REQUEUE_SECONDS)
        self._await_completion("sidekiq/live")
        self._await_completion(SHARED)
        repeats = self._new_repeats()
        print(f"  no job is lost; repeated shared jobs: {sorted(repeats.elements())}")
        assert repeats.total() <= len(exposed), f"too many repeats for a fault of {exposed}"
        self._excused_repeats += repeats

    def _await_completion(self, queue: str, max_lost: int = 0) -> set[str]:
        """Waits for the jobs that have been acknowledged so far, and returns the lost ones."""
        missing = set(self._jobs(queue, "added")) - self._excused_losses[queue]

        def have_run() -> bool:
            missing.difference_update(self._jobs(queue, "completed"))
            return len(missing) <= max_lost

        try:
            seconds_until(have_run, f"all jobs of {queue} have run", pause=0.2)
        except AssertionError:
            print(f"lost jobs: {sorted(missing)}")
            raise
        if missing:
            # A job that is only late runs before later ones.
            self.await_jobs(list(self._hosts))
        return missing - set(self._jobs(queue, "completed"))

    def _new_repeats(self) -> Counter[str]:
        runs = self._jobs(SHARED, "completed")
        return Counter(runs) - Counter(set(runs)) - self._excused_repeats

    def check_jobs(self) -> None:
        """Drains the queues, and compares the completed jobs with the acknowledged ones."""
        for library in ("bullmq", "sidekiq"):
            (self._records / library / "stop").touch()
        for worker in self._workers:
            assert worker.wait(2 * PATIENCE_SECONDS) == 0, f"{worker.args!r} has failed"
        self._await_completion(SHARED)
        lost = {queue: self._lost(queue) - self._excused_losses[queue] for queue in QUEUES}
        assert not any(lost.values()), f"lost jobs: {lost}"
        repeated = sorted(self._new_repeats())
        assert not repeated, f"jobs that two pops have returned: {repeated}"
        for queue, each in MAX_REPEATS.items():
            runs = self._jobs(queue, "completed")
            limit = each * len(self._hosts) * self._failures
            assert len(runs) - len(set(runs)) <= limit, f"{queue} has more than {limit} repeats"

    def _jobs(self, queue: str, kind: str) -> list[str]:
        return [job for file in (self._records / queue).glob(f"{kind}-*") for job in lines(file)]

    def _lost(self, queue: str) -> set[str]:
        added, completed = self._jobs(queue, "added"), self._jobs(queue, "completed")
        lost = set(added) - set(completed)
        repeated = len(completed) - len(set(completed))
        print(f"{queue}: {len(added)} acknowledged jobs, {len(lost)} lost, {repeated} repeated")
        return lost

    def __enter__(self) -> "Applications":
        return self

    def __exit__(self, failure: object, *_: object) -> None:
        for process in self._workers + self._listeners:
            process.kill()
            process.wait()
        if failure:
            for log in sorted(self._records.glob("*.log")):
                print(f"--- {log.stem}", *lines(log)[-8:], sep="\n")
