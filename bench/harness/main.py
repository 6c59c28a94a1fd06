"""The command line of bench/run."""

import argparse
import contextlib
import importlib
import os
import signal
import subprocess
import sys
import tempfile
import tomllib
from dataclasses import dataclass

from harness import programs
from harness.cluster import Side
from harness.process import BenchmarkError, Stopwatch
from harness.run import Run

# Platform selects Reno for loopback listeners, while Kafka keeps the host's choice. A namespace gives both Reno.
NAMESPACE_SETUP = 'ip link set lo up && echo reno >/proc/sys/net/ipv4/tcp_congestion_control && exec "$@"'
PUBLISHED = programs.OUTPUT / "platform/platform"
STOP_SIGNALS = [signal.SIGINT, signal.SIGTERM, signal.SIGHUP]


@dataclass
class Benchmark:
    """An entry of benchmarks/catalog.toml."""

    name: str
    summary: str
    minutes: int
    needs: list[str]
    sizes: dict[str, list[int]]
    peer: str = ""
    extra: bool = False


def main() -> None:
    entries = tomllib.loads((programs.ROOT / "bench/benchmarks/catalog.toml").read_text())
    catalog = {name: Benchmark(name, **entry) for name, entry in entries.items()}
    options = parse_options(list(catalog))
    if "list" in options.names:
        signal.signal(signal.SIGPIPE, signal.SIG_DFL)
        for one in catalog.values():
            print(f"{one.name:16}{one.minutes:3} min  {one.summary}{' (not in `all`)' if one.extra else ''}")
            print(" " * 24, *(f"{name}={full}" for name, (full, _) in one.sizes.items()))
            if needs := [need for need in one.needs if need in programs.REQUIREMENTS]:
                print(" " * 24, "needs:", ", ".join(needs))
        return
    for number in STOP_SIGNALS:
        signal.signal(number, stop)
    chosen = [one for one in catalog.values() if one.name in options.names or "all" in options.names and not one.extra]
    try:
        if options.child:
            measure(catalog[options.child], options)
            return
        validate(chosen, options)
        prepare(chosen, options)
        if failed := [one.name for one in chosen if not run_in_child(one)]:
            raise BenchmarkError(f"These benchmarks failed: {', '.join(failed)}")
    except (BenchmarkError, subprocess.SubprocessError) as error:
        sys.exit(f"bench/run: {error}")


def parse_options(names: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser("bench/run", description="Runs benchmarks and prints Markdown tables.")
    add = parser.add_argument
    add("names", nargs="+", metavar="NAME", choices=["list", "all", *names], help="one of %(choices)s")
    add("--against", metavar="COMMIT", help="also measure this commit, or the published build at this path")
    add("--binary", metavar="PATH", help="measure this published build instead of publishing the checkout")
    add("--no-build", action="store_true", help="reuse the checkout's programs from the previous run")
    add("--smoke", action="store_true", help="use tiny sizes, only to check that the benchmarks work")
    add("--set", metavar="SIZE=N", type=parse_size, action="append", default=[], help="change a size that `list` shows")
    add("--data-dir", metavar="DIR", default=tempfile.gettempdir(), help="the parent of the temporary data")
    add("--write", action="store_true", help="update docs/reference/performance.md")
    add("--child", help=argparse.SUPPRESS)
    return parser.parse_args()


def parse_size(text: str) -> tuple[str, int]:
    name, _, value = text.partition("=")
    if not value.isdecimal() or int(value) == 0:
        raise argparse.ArgumentTypeError(f"'{text}' is not a name with a positive number, such as rounds=3")
    return name, int(value)


def validate(chosen: list[Benchmark], options: argparse.Namespace) -> None:
    changed = dict(options.set).keys()
    known = {name for one in chosen for name in one.sizes}
    if unknown := changed - known:
        raise BenchmarkError(f"--set {min(unknown)} does not exist. The sizes are {', '.join(sorted(known))}.")
    if options.write and (options.smoke or options.against or changed - {"rounds"}):
        raise BenchmarkError("--write cannot be combined with --smoke, --against, or a --set other than rounds.")
    if not os.path.isdir(options.data_dir):
        raise BenchmarkError(f"--data-dir {options.data_dir} is not a directory.")
    for one in chosen:
        for need, (is_met, remedy) in programs.REQUIREMENTS.items():
            if need in one.needs and not is_met:
                raise BenchmarkError(f"`{one.name}` needs {remedy}.")


def builds_of(options: argparse.Namespace) -> list[Side]:
    builds = [Side("Platform", programs.existing_binary(options.binary) if options.binary else PUBLISHED)]
    if options.against:
        builds.append(Side(f"`{options.against}`", programs.binary_of(options.against)))
    return builds


def prepare(chosen: list[Benchmark], options: argparse.Namespace) -> None:
    """Builds everything first, because a network namespace cannot restore packages."""
    binary = builds_of(options)[0].binary
    if not options.no_build:
        programs.build({need for one in chosen for need in one.needs})
        if not options.binary:
            programs.publish(programs.ROOT, binary)
    if not binary.exists():
        raise BenchmarkError(f"{binary} does not exist. Remove --no-build, or specify --binary.")


def run_in_child(benchmark: Benchmark) -> bool:
    """Each benchmark has its own process, so that it can have a namespace and its failure does not stop the others."""
    command = [sys.executable, "-B", *sys.argv, "--child", benchmark.name]
    if "namespace" in benchmark.needs:
        user = ["--map-root-user"] if os.geteuid() != 0 else []
        command = ["unshare", "--net", "--mount", *user, "sh", "-c", NAMESPACE_SETUP, "sh", *command]
    with subprocess.Popen(command) as child:
        try:
            return child.wait() == 0
        finally:
            child.terminate()


def measure(benchmark: Benchmark, options: argparse.Namespace) -> None:
    sizes = {name: tiny if options.smoke else full for name, (full, tiny) in benchmark.sizes.items()}
    run = Run(builds_of(options), benchmark.peer, sizes | dict(options.set), options.write)
    module = importlib.import_module(f"benchmarks.{benchmark.name.replace('-', '_')}")
    print(f"## {benchmark.name}{' (smoke run: the figures are meaningless)' if options.smoke else ''}\n", flush=True)
    parent = os.path.abspath(options.data_dir)
    with Stopwatch() as clock, tempfile.TemporaryDirectory(prefix="bench.", dir=parent) as work, contextlib.chdir(work):
        module.measure(run)
    print(*run.table(), f"\nThe run took {clock.seconds:.0f} s on {os.cpu_count()} cores.\n", sep="\n", flush=True)
    if options.write and not benchmark.extra:
        run.write(benchmark.name)


def stop(number: int, _frame: object) -> None:
    """Unwinds the `with` blocks, which stop the servers. A second signal must not interrupt that."""
    for other in STOP_SIGNALS:
        signal.signal(other, lambda *_: None)
    sys.exit(128 + number)
