"""Runs the commands of a page in docs/operations as they are written."""

import re

from harness.process import BenchmarkError, Process
from harness.programs import ROOT


class Guide:
    def __init__(self, page: str) -> None:
        self._text = (ROOT / "docs/operations" / page).read_text()
        self._blocks = {
            (section.splitlines()[0], number): block
            for section in self._text.split("\n## ")[1:]
            for number, block in enumerate(re.findall(r"```(?:bash|sql)\n(.*?)```", section, re.DOTALL), start=1)
        }
        self._unused = set(self._blocks)

    @property
    def properties(self) -> str:
        return re.findall(r"```properties\n(.*?)```", self._text, re.DOTALL)[0]

    def block(self, section: str, number: int) -> str:
        self._unused.discard((section, number))
        return self._blocks[section, number]

    def start(self, section: str, number: int, **variables: object) -> Process:
        return start_script(self.block(section, number), **variables)

    def run(self, section: str, number: int, **variables: object) -> str:
        with self.start(section, number, **variables) as process:
            return process.finish()

    def require_all_used(self) -> None:
        if self._unused:
            raise BenchmarkError(f"The campaign did not run these blocks of the guide: {sorted(self._unused)}")


def start_script(script: str, **variables: object) -> Process:
    assignments = [f"{name}={value}" for name, value in variables.items()]
    return Process("env", *assignments, "bash", "-euc", script, piped=True)
