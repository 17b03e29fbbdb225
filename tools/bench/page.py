"""Tables and plots for a Markdown page."""

import dataclasses
import html
import math
import re
from collections.abc import Sequence

WIDTH, HEIGHT = 640, 340
LEFT, RIGHT, TOP, BOTTOM = 64, 610, 40, 290  # of the plot's area
COLORS = ('#0969da', '#cf222e', '#1a7f37')


def number(value: float) -> str:
    """Returns three significant digits, as in 0.0123, 45,600 and 7.89 M."""
    rounded = float(f'{value:.3g}')
    if rounded >= 1e6:
        return f'{rounded / 1e6:g} M'
    return f'{rounded:,.0f}' if rounded >= 100 else f'{rounded:g}'


def table(head: Sequence[str], rows: Sequence[Sequence[str]]) -> str:
    """Returns a Markdown table."""
    if any(len(row) != len(head) for row in rows):
        raise ValueError(f'a row does not have the columns {head}')
    lines = [f'| {" | ".join(cells)} |' for cells in (head, *rows)]
    return '\n'.join([lines[0], '|---' * len(head) + '|', *lines[1:]])


def replace(page: str, name: str, text: str) -> str:
    """Returns the page with `text` between its lines <!-- begin NAME --> and <!-- end NAME -->."""
    begin, end = f'<!-- begin {name} -->\n', f'<!-- end {name} -->'
    result, count = re.subn(f'{re.escape(begin)}.*?{re.escape(end)}',
                            lambda _: f'{begin}\n{text}\n\n{end}', page, flags=re.DOTALL)
    if count != 1:
        raise ValueError(f'the page must have the markers of "{name}" once')
    return result


@dataclasses.dataclass(frozen=True)
class Axis:
    """A linear axis begins at 0, and a logarithmic one at a power of ten."""
    title: str
    logarithmic: bool = False

    def ticks(self, values: Sequence[float]) -> list[float]:
        """Returns round numbers that enclose the values, which are above 0."""
        if self.logarithmic:
            low = math.floor(math.log10(min(values)))
            high = max(low + 1, math.ceil(math.log10(max(values))))
            return [10.0 ** power for power in range(low, high + 1)]
        unit = 10.0 ** math.floor(math.log10(max(values) / 6))
        step = next(unit * n for n in (1, 2, 5, 10, 20) if 6 * unit * n >= max(values))
        return [step * i for i in range(math.ceil(max(values) / step) + 1)]

    def place(self, value: float, ticks: Sequence[float], first: int, last: int) -> int:
        """Returns the pixel of a value, given those of the first and the last tick."""
        low, here, high = (math.log(v) if self.logarithmic else v
                           for v in (ticks[0], value, ticks[-1]))
        return round(first + (last - first) * (here - low) / (high - low))


def label(x: int, y: int, text: str, anchor: str = 'middle', color: str = 'black') -> str:
    """Returns an SVG element with a text."""
    return (f'<text x="{x}" y="{y}" text-anchor="{anchor}" fill="{color}">'
            f'{html.escape(text)}</text>')


def plot(x_axis: Axis, y_axis: Axis, lines: dict[str, list[tuple[float, float]]]) -> str:
    """Returns an SVG image with a line through the points of each name."""
    x_ticks = x_axis.ticks([x for points in lines.values() for x, _ in points])
    y_ticks = y_axis.ticks([y for points in lines.values() for _, y in points])
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{HEIGHT}" '
             'font-family="sans-serif" font-size="12">',
             '<rect width="100%" height="100%" fill="white"/>',
             label((LEFT + RIGHT) // 2, HEIGHT - 10, x_axis.title),
             label(10, 20, y_axis.title, 'start')]
    for tick in x_ticks:
        x = x_axis.place(tick, x_ticks, LEFT, RIGHT)
        parts += [f'<path d="M{x} {TOP}V{BOTTOM}" stroke="#ddd"/>',
                  label(x, BOTTOM + 18, number(tick))]
    for tick in y_ticks:
        y = y_axis.place(tick, y_ticks, BOTTOM, TOP)
        parts += [f'<path d="M{LEFT} {y}H{RIGHT}" stroke="#ddd"/>',
                  label(LEFT - 6, y + 4, number(tick), 'end')]
    for i, (name, points) in enumerate(lines.items()):
        color = COLORS[i % len(COLORS)]
        pixels = [(x_axis.place(x, x_ticks, LEFT, RIGHT), y_axis.place(y, y_ticks, BOTTOM, TOP))
                  for x, y in points]
        path = ' '.join(f'{x},{y}' for x, y in pixels)
        parts.append(f'<polyline points="{path}" fill="none" stroke="{color}" stroke-width="2"/>')
        parts += [f'<circle cx="{x}" cy="{y}" r="3" fill="{color}"/>' for x, y in pixels]
        parts.append(label(RIGHT - 80 * (len(lines) - 1 - i), 20, name, 'end', color))
    return '\n'.join([*parts, '</svg>\n'])
