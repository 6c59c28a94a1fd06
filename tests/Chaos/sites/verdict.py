"""Collects violated guarantees, so that one violation does not hide those of the later steps."""

import time
from collections.abc import Callable, Iterable

SETTLE_SECONDS = 120


class Verdict:
    def __init__(self) -> None:
        self.step = ""
        self.failures: list[str] = []

    def fail(self, problem: str) -> None:
        self.failures.append(f"{self.step}: {problem}")
        print(f"  FAILED {problem}")

    def require(self, condition: object, problem: str) -> None:
        if not condition:
            self.fail(problem)

    def require_none(self, problem: str, items: Iterable[object]) -> None:
        if description := listed(problem, items):
            self.fail(description)

    def eventually(self, *checks: Callable[[], str | None]) -> None:
        """Each check returns its problem, or None. The checks share one timeout."""
        deadline = time.monotonic() + SETTLE_SECONDS
        for check in checks:
            while (problem := check()) and time.monotonic() < deadline:
                time.sleep(1)
            if problem:
                self.fail(problem)


def listed(problem: str, items: Iterable[object]) -> str | None:
    """Returns the problem with its first items, or None without items."""
    ordered = sorted(items)
    return f"{problem} ({len(ordered)}): {ordered[:10]}" if ordered else None
