"""One run of a benchmark: its sides, alternating rounds, medians and table."""

import re
import statistics
import sys
from collections.abc import Iterator, Sequence
from types import SimpleNamespace

from harness.cluster import Side
from harness.process import BenchmarkError
from harness.programs import ROOT

PAGE = ROOT / "docs/reference/performance.md"


class Run:
    def __init__(self, builds: list[Side], peer: str, sizes: dict[str, int], writes_page: bool) -> None:
        self.platform = builds[0]
        self.builds = builds
        self.peer = Side(peer, self.platform.binary, is_peer=True)
        self.sides = [self.peer, *builds] if peer else builds
        self.size = SimpleNamespace(**sizes)
        self.writes_page = writes_page
        self._samples: dict[str, dict[Side, list[float]]] = {}

    def rounds(self, sides: Sequence[Side], count: int | None = None) -> Iterator[Sequence[Side]]:
        """Yields the order of each round. It alternates, because a side finds the disk busy with the previous one."""
        for number in range(count or self.size.rounds):
            yield sides[::-1] if number % 2 else sides

    def turns(self, sides: Sequence[Side], count: int | None = None) -> Iterator[Side]:
        for order in self.rounds(sides, count):
            yield from order

    def record(self, side: Side, label: str, value: float) -> None:
        print(f"  {side.name}: {label}: {_rounded(value)}", file=sys.stderr)
        self._samples.setdefault(label, {}).setdefault(side, []).append(value)

    def record_all(self, side: Side, figures: dict[str, float], prefix: str = "") -> None:
        for label, value in figures.items():
            self.record(side, prefix + label, value)

    def median(self, side: Side, label: str) -> float:
        return statistics.median(self._samples[label][side])

    def table(self) -> list[str]:
        if not self._samples:
            return []
        others = [side for side in self.sides if side != self.platform]
        header = ["Measurement", self.platform.name, *(cell for side in others for cell in (side.name, "Ratio"))]
        return [_line(header), "|--|" + "--:|" * (len(header) - 1), *(self._row(row, others) for row in self._samples)]

    def write(self, name: str) -> None:
        """Updates the table below the benchmark's marker. The page decides which rows it shows."""
        text = PAGE.read_text()
        table = re.search(rf"<!-- bench/run {name} -->\n\n((?:\|.*\n)+)", text)
        if not table:
            raise BenchmarkError(f"{PAGE} has no table below <!-- bench/run {name} -->.")
        measured = {line.split("|")[1]: line for line in self.table()}
        labels = [line.split("|")[1] for line in table[1].splitlines()]
        if missing := [label for label in labels if label not in measured]:
            raise BenchmarkError(f"{PAGE} has rows that were not measured. Rename or remove them: {missing}")
        PAGE.write_text(text.replace(table[1], "".join(measured[label] + "\n" for label in labels)))

    def _row(self, label: str, others: list[Side]) -> str:
        ours = self.median(self.platform, label)
        cells = [label, _rounded(ours)]
        for side in others:
            if side not in self._samples[label]:
                cells += ["", ""]
                continue
            theirs = self.median(side, label)
            cells += [_rounded(theirs), f"{ours / theirs:.2f}" if theirs else ""]
        return _line(cells)


def _line(cells: list[str]) -> str:
    return f"| {' | '.join(cells)} |"


def _rounded(value: float) -> str:
    return f"{value:,.0f}" if value >= 100 else f"{value:.3g}"
