"""Draws p99 latency against throughput as SVG."""

import math

WIDTH, HEIGHT, LEFT, RIGHT, TOP, BOTTOM = 640, 340, 64, 24, 40, 48
COLORS = ["#b45309", "#1d4ed8"]


def draw(curves: dict[str, list[tuple[float, float]]]) -> str:
    """curves maps a name to its points of records per second and milliseconds. The latency axis is logarithmic."""
    rates, latencies = zip(*(point for curve in curves.values() for point in curve), strict=True)
    step = 5_000 * math.ceil(max(rates) / 40_000)
    most: int = step * math.ceil(max(rates) / step)
    low, high = math.floor(math.log10(min(latencies))), math.ceil(math.log10(max(latencies)))

    def x(rate: float) -> int:
        return round(LEFT + (WIDTH - LEFT - RIGHT) * rate / most)

    def y(ms: float) -> int:
        return round(HEIGHT - BOTTOM - (HEIGHT - TOP - BOTTOM) * (math.log10(ms) - low) / (high - low))

    font = 'font-family="sans-serif" font-size="13" fill="#222"'
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{HEIGHT}" {font}>',
        f'<rect width="{WIDTH}" height="{HEIGHT}" fill="white"/>',
        '<text x="12" y="22">End-to-end p99, ms</text>',
        f'<text x="{x(most / 2)}" y="{HEIGHT - 10}" text-anchor="middle">Records of 1 KB per second</text>',
    ]
    for ms in [10**power for power in range(low, high + 1)]:
        parts.append(f'<path d="M{LEFT} {y(ms)}H{x(most)}" stroke="#ddd"/>')
        parts.append(f'<text x="{LEFT - 8}" y="{y(ms) + 4}" text-anchor="end">{ms:,}</text>')
    for rate in range(0, most + 1, step):
        parts.append(f'<text x="{x(rate)}" y="{HEIGHT - BOTTOM + 18}" text-anchor="middle">{rate:,}</text>')
    for index, (name, curve) in enumerate(curves.items()):
        line = " ".join(f"{x(rate)},{y(ms)}" for rate, ms in curve)
        parts.append(f'<polyline points="{line}" fill="none" stroke="{COLORS[index]}" stroke-width="2"/>')
        parts += [f'<circle cx="{x(rate)}" cy="{y(ms)}" r="4" fill="{COLORS[index]}"/>' for rate, ms in curve]
        parts.append(f'<text x="{WIDTH - 230 + 130 * index}" y="22" fill="{COLORS[index]}">● {name}</text>')
    return "\n".join(parts) + "\n</svg>\n"
