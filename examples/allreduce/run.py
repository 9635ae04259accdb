"""Adds up random integers with the functions of stack.yml, checks the totals, and prints times."""

import argparse
import json
import random
import statistics
import sys
import time
import urllib.request
import uuid
from concurrent.futures import ThreadPoolExecutor

FUNCTIONS = ("allreduce-miso", "allreduce-redis")
TIMEOUT_SECONDS = 60
POLL_SECONDS = 0.005


def call(url, body=None):
    try:
        with urllib.request.urlopen(url, body, TIMEOUT_SECONDS) as response:
            return json.load(response)
    except OSError as error:
        sys.exit(f"the request to {url} failed: {error}")


def read(url, chunks):
    """Returns the first response that includes all chunks. Replication is asynchronous."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while (response := call(url))["chunks"] < chunks:
        if time.monotonic() > deadline:
            sys.exit(f"{url} has only {response['chunks']} of {chunks} chunks")
        time.sleep(POLL_SECONDS)
    return response


def allreduce(function_url, bodies, total, clients):
    """Runs one job. Returns its duration in seconds, and the instances that returned the total."""
    job = f"{function_url}/{uuid.uuid4()}"
    with ThreadPoolExecutor(clients) as pool:
        start = time.perf_counter()
        list(pool.map(call, [f"{job}/{chunk}" for chunk in range(len(bodies))], bodies))
        responses = list(pool.map(lambda _: read(job, len(bodies)), range(clients)))
        seconds = time.perf_counter() - start
    for response in responses:
        if response["total"] != total:
            sys.exit(f"{job} returned {response}, but the total is {total}")
    return seconds, {response["instance"] for response in responses}


def positive(text):
    if int(text) < 1:
        raise argparse.ArgumentTypeError("must be at least 1")
    return int(text)


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter
    )
    parser.add_argument("--gateway", default="http://127.0.0.1:8080", help="the OpenFaaS gateway")
    parser.add_argument("--numbers", type=positive, default=1_000_000, help="integers per job")
    parser.add_argument("--chunk-size", type=positive, default=1_000, help="integers per request")
    parser.add_argument("--clients", type=positive, default=12, help="concurrent requests")
    parser.add_argument("--rounds", type=positive, default=5, help="timed jobs per function")
    options = parser.parse_args()

    numbers = [random.randrange(-1_000, 1_000_000) for _ in range(options.numbers)]
    bodies = [
        json.dumps(numbers[start : start + options.chunk_size]).encode()
        for start in range(0, len(numbers), options.chunk_size)
    ]
    times = {function: [] for function in FUNCTIONS}
    instances = {function: set() for function in FUNCTIONS}
    # The first round warms up. The functions take turns, so that other load affects both alike.
    for _ in range(1 + options.rounds):
        for function in FUNCTIONS:
            url = f"{options.gateway.rstrip('/')}/function/{function}"
            seconds, readers = allreduce(url, bodies, sum(numbers), options.clients)
            times[function].append(seconds)
            instances[function] |= readers
    for function in FUNCTIONS:
        timed = times[function][1:]
        print(
            f"{function}: {len(instances[function])} instances returned the correct total;"
            f" median {statistics.median(timed):.2f} s ({min(timed):.2f} to {max(timed):.2f})"
        )


if __name__ == "__main__":
    main()
