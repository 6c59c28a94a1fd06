"""Moves, fails over and restores a site with all its services. docs/internals/chaos.md describes it."""

import argparse
import contextlib
import os
import random
import shutil
import sys
import tempfile
import time
from pathlib import Path

from deployment import Deployment
from endpoint import Endpoint
from harness.process import BenchmarkError
from harness.programs import POSTGRES, existing_binary
from harness.stores import Postgres
from hosts import OPERATOR_ADDRESS
from sites import PROFILES, Site, create_network, install
from steps import Steps
from verdict import Verdict

STEPS = ["move", "back", "failover", "restore"]


def run_round(names: list[str], seed: int, verdict: Verdict) -> None:
    os.environ["XDG_CONFIG_HOME"] = str(Path.cwd())
    first, second = sites = [Site(name) for name in PROFILES]
    with Postgres(OPERATOR_ADDRESS) as postgres, Endpoint() as endpoint, contextlib.ExitStack() as cleanup:
        deployment = Deployment(first, postgres, endpoint)
        cleanup.callback(deployment.stop_payments)
        cleanup.callback(deployment.stop_applications)
        for site in sites:
            cleanup.callback(site.destroy)
            site.initialize()
            site.start()
        for site in sites:
            site.wait_until_ready()
        deployment.install()
        steps = Steps(deployment, second, verdict, seed)
        for name in names:
            verdict.step = f"seed {seed}, {name}"
            print(f"{name}:")
            started = time.monotonic()
            getattr(steps, name)()
            print(f"  The step took {time.monotonic() - started:.0f} s.")


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./chaos.sh sites")
    parser.add_argument("rounds", nargs="?", type=int, default=5)
    parser.add_argument("seed", nargs="?", type=int, default=random.randrange(10**6), help="of the first round")
    parser.add_argument("--steps", type=lambda text: text.split(","), default=STEPS, help=",".join(STEPS))
    arguments = parser.parse_args(sys.argv[3:])
    if arguments.steps != [step for step in STEPS if step in arguments.steps]:
        parser.error(f"--steps takes some of {','.join(STEPS)}, in that order")
    if "back" in arguments.steps and "move" not in arguments.steps:
        parser.error("the step back needs the step move")
    return arguments


def main() -> None:
    arguments = parse_arguments()
    if "CHAOS_NAMESPACE" not in os.environ or not POSTGRES:
        sys.exit("error: the campaign needs root, for network namespaces, and the package postgresql.")
    binary = existing_binary(sys.argv[1])
    folder = Path(tempfile.mkdtemp(prefix="platform-sites-"))
    # PostgreSQL runs as another user.
    folder.chmod(0o711)
    os.chdir(folder)
    install(binary)
    create_network()
    verdict = Verdict()
    for seed in range(arguments.seed, arguments.seed + arguments.rounds):
        directory = folder / str(seed)
        directory.mkdir()
        os.chdir(directory)
        print(f"Round with seed {seed}. The logs and the operator's transcript are in {directory}/*.txt.")
        verdict.step = f"seed {seed}, installation"
        try:
            run_round(arguments.steps, seed, verdict)
        except BenchmarkError as error:
            verdict.fail(f"The round cannot continue: {error}")
    if verdict.failures:
        sys.exit("\n".join([f"error: {len(verdict.failures)} checks failed:", *verdict.failures]))
    print(f"All {arguments.rounds} rounds kept the guarantees.")
    shutil.rmtree(folder)


main()
