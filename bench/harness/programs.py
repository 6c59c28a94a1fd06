"""Finds and builds the programs that the benchmarks run."""

import importlib.util
import os
import shutil
import subprocess
import sys
from pathlib import Path

from harness.process import BenchmarkError, execute, flags

ROOT = Path(__file__).resolve().parents[2]
OUTPUT = ROOT / "artifacts/bench"
PROJECTS = {"Load": "bench/load", "Micro": "bench/micro", "ConnectPlugins": "tests/ConnectPlugins"}
KAFKA_HOME = Path(os.environ.get("KAFKA_HOME", "")).resolve()
KAFKA_JARS = next((jar.parent for jar in KAFKA_HOME.glob("lib*/kafka-server-4*.jar")), None)
POSTGRES = max(Path("/usr/lib/postgresql").glob("*/bin"), default=None)
# Each requirement has a value that is true if it is met, and the way to meet it.
REQUIREMENTS = {
    "kafka": (KAFKA_JARS and shutil.which("javac"), "a JDK, and KAFKA_HOME set to the directory of Apache Kafka 4.x"),
    "namespace": (shutil.which("unshare") and shutil.which("ip"), "the packages util-linux and iproute2"),
    "librdkafka": (importlib.util.find_spec("confluent_kafka"), "the package python3-confluent-kafka"),
    "kcat": (shutil.which("kcat"), "the package kcat"),
    "jq": (shutil.which("jq"), "the package jq"),
    "wrk": (shutil.which("wrk"), "the package wrk"),
    "gcc": (shutil.which("gcc"), "the package gcc"),
    "postgres": (POSTGRES, "the package postgresql"),
    "s3": (importlib.util.find_spec("swift") and shutil.which("curl"), "the packages python3-swift and curl"),
    "chromium": (
        shutil.which(os.environ.get("CHROMIUM_PATH", "/usr/bin/chromium-headless-shell")),
        "the package chromium-headless-shell, or CHROMIUM_PATH",
    ),
}


def build(needs: set[str]) -> None:
    for name in sorted(needs & PROJECTS.keys()):
        _dotnet("build", ROOT / PROJECTS[name])
    if "kafka" in needs:
        sources = (ROOT / "bench/java").rglob("*.java")
        subprocess.run(["javac", "-proc:none", "-cp", f"{KAFKA_JARS}/*", "-d", OUTPUT / "java", *sources], check=True)


def publish(source: Path, binary: Path) -> None:
    """With a runtime identifier, the code is compiled ahead of time, as in a release."""
    project = source / "src/Platform"
    query = ["dotnet", "msbuild", str(project), "-getProperty:NETCoreSdkPortableRuntimeIdentifier"]
    _dotnet("publish", project, "-r", subprocess.check_output(query, text=True).strip(), "-o", binary.parent)


def existing_binary(path: str) -> Path:
    binary = Path(path, "platform") if Path(path).is_dir() else Path(path)
    if not binary.is_file() or not os.access(binary, os.X_OK):
        raise BenchmarkError(f"{binary} is not an executable. Specify a published `platform` or its directory.")
    return binary.resolve()


def binary_of(reference: str) -> Path:
    """Returns the binary of a commit, which is published on first use, or the one at a path."""
    git = ["git", "-C", str(ROOT)]
    found = subprocess.run([*git, "rev-parse", "--verify", f"{reference}^{{commit}}"], capture_output=True, text=True)
    if found.returncode != 0:
        if not Path(reference).exists():
            raise BenchmarkError(f"--against {reference} is neither a commit nor the path of a published `platform`.")
        return existing_binary(reference)
    directory = OUTPUT / found.stdout.strip()
    subprocess.run([ROOT / "tests/publish-commit.sh", directory.name, directory], stdout=sys.stderr, check=True)
    return directory / "platform"


def built(project: str) -> Path:
    return ROOT / f"artifacts/bin/{project}/release/Platform.{project}"


def load(workload: str, **options: object) -> dict[str, float]:
    """Runs a workload of bench/load, and returns its figures."""
    lines = execute(built("Load"), workload, *flags(**options)).splitlines()
    return {label: float(value) for label, value in (line.split("\t") for line in lines)}


def java(*arguments: object) -> list[object]:
    """The command for a class of Apache Kafka or bench/java."""
    classpath = f"{OUTPUT}/java:{ROOT}/bench/java:{KAFKA_JARS}/*"
    properties = ["-Dorg.slf4j.simpleLogger.defaultLogLevel=error", f"-Djava.io.tmpdir={Path.cwd()}"]
    return ["java", *properties, "-Duser.language=en", "-Duser.country=US", "-cp", classpath, *arguments]


def _dotnet(*arguments: str | Path) -> None:
    # A build server would keep its memory during the measurements.
    options = ["-c", "Release", "-v", "q", "--nologo", "--disable-build-servers"]
    subprocess.run(["dotnet", *arguments, *options], stdout=sys.stderr, check=True)
