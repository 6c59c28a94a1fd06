"""All of bench/micro. BenchmarkDotNet prints its own tables."""

import subprocess

from harness.process import flags
from harness.programs import built
from harness.run import Run


def measure(run: Run) -> None:
    options = flags(filter="*", iterationCount=run.size.iterations, iterationTime=run.size.iteration_ms)
    subprocess.run([built("Micro"), *options], check=True)
