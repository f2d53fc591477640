"""Draws the peers' CPU time relative to Postern's as an SVG, with a row for every scenario that was measured."""

import math
import platform
import re
import statistics
from collections.abc import Mapping, Sequence
from html import escape
from pathlib import Path

import published
from peers import Version
from ranking import Sample, figure, ratio, values

# In pixels: the whole width, its margin, the ends of the axis, where the rows begin, and the height of one.
WIDTH, MARGIN, LEFT, RIGHT, TOP, ROW = 840, 20, 256, 750, 156, 24
# It has a background of its own, since a page's theme need not be that of the browser.
STYLE = """
text { font: 13px system-ui, sans-serif; fill: #1f2328 } .title { font-size: 16px; font-weight: 600 } .note { fill: #59636e }
.card { fill: #fff; stroke: #d1d9e0 } .band { fill: #f3f5f7 } .grid { stroke: #d1d9e0 } .postern { stroke: #1f2328; stroke-width: 2 }
@media (prefers-color-scheme: dark) {
  text { fill: #f0f6fc } .note { fill: #9198a1 } .card { fill: #0d1117; stroke: #3d444d } .band { fill: #181e26 }
  .grid { stroke: #3d444d } .postern { stroke: #f0f6fc }
}
"""
# Each peer has a color and an outline. The shapes tell them apart without color, and when they overlap.
MARKS = [
    ("#009e73", "m-5 0a5 5 0 1 0 10 0a5 5 0 1 0-10 0"),
    ("#2f86d6", "m-4.5-4.5h9v9h-9z"),
    ("#2f86d6", "m-6 0h12m-6-6v12"),
    ("#c760a8", "m0-6l6 6-6 6-6-6z"),
    ("#d57000", "m0-5.5l5.5 10h-11z"),
    ("#808890", "m-5-5l10 10m0-10l-10 10"),
]


def text(x: float, y: float, words: str, style: str = "", anchor: str = "start") -> str:
    """A line of text whose middle is at the height y."""
    return f'<text x="{x:.0f}" y="{y + 4.5:.1f}" class="{style}" text-anchor="{anchor}">{escape(words)}</text>'


def mark(peer: int, x: float, y: float) -> str:
    """The symbol of the peer with this number."""
    color, outline = MARKS[peer]
    return f'<path d="M{x:.1f} {y:.1f}{outline}" fill="{color}" fill-opacity=".35" stroke="{color}" stroke-width="1.8"/>'


def processor() -> str:
    """The model of this machine's processor, or else its architecture."""
    return str([*re.findall(r"model name\s*: (.+)", Path("/proc/cpuinfo").read_text()), platform.machine()][0])


def legend(versions: Sequence[Version]) -> list[str]:
    """The line of Postern, which is the first, and the symbol of each peer."""
    shapes = []
    for number, version in enumerate(versions):
        x, y = MARGIN + 6 + 260 * (number // 3), 74 + 20 * (number % 3)
        name = ", ".join(filter(None, [f"{version.title} {version.number}", version.remark]))
        shapes += [mark(number - 1, x, y) if number else f'<path d="M{x} {y - 8}v16" class="postern"/>', text(x + 12, y, name)]
    return shapes


def draw(samples: Sequence[Sample], versions: Mapping[str, Version]) -> str:
    """The chart for the proxies of `versions`: one Postern first, and then at most as many peers as there are MARKS."""
    postern, *peers = versions
    scenarios = dict.fromkeys(it["scenario"] for it in samples if it["proxy"] == postern and "us" in it)
    own = {it: values(samples, postern, it, "us") for it in scenarios}
    ratios = {it: [ratio(values(samples, peer, it, "us"), own[it]) for peer in peers] for it in scenarios}
    powers = [math.log2(it.median) for row in ratios.values() for it in row if it]
    # The axis is logarithmic, so that half and twice the time are equally far from Postern.
    least, most = math.floor(min([-1, *powers])), math.ceil(max([1, *powers]))
    bottom = TOP + ROW * len(scenarios)

    def place(power: float) -> float:
        return LEFT + (RIGHT - LEFT) * (power - least) / (most - least)

    title = "CPU time per request, relative to Postern"
    rounds = max(map(len, own.values()), default=0)
    shapes = [
        f'<rect x=".5" y=".5" width="{WIDTH - 1}" height="{bottom + 39}" rx="6" class="card"/>',
        text(MARGIN, 26, title, "title"),
        text(MARGIN, 48, f"A peer to the right of the line takes longer. Medians of {rounds} rounds on {processor()}.", "note"),
        *legend(list(versions.values())),
        text(WIDTH - MARGIN, TOP - 12, "Postern", "note", "end"),
        *(f'<rect x="8" y="{y}" width="{WIDTH - 16}" height="{ROW}" class="band"/>' for y in range(TOP, bottom, 2 * ROW)),
    ]
    for power in range(least, most + 1):
        shapes.append(f'<path d="M{place(power):.0f} {TOP}V{bottom}" class="{"grid" if power else "postern"}"/>')
        shapes.append(text(place(power), TOP - 12, f"{2**power:g}×", "note", "middle"))
    for y, scenario in zip(range(TOP + ROW // 2, bottom, ROW), scenarios, strict=True):
        shapes.append(text(MARGIN, y, published.title(scenario)))
        shapes += [mark(peer, place(math.log2(it.median)), y) for peer, it in enumerate(ratios[scenario]) if it]
        shapes.append(text(WIDTH - MARGIN, y, f"{figure(statistics.median(own[scenario]))} µs", anchor="end"))
    shapes.append(text(MARGIN, bottom + 20, f"{published.FOOTNOTE} A peer without a symbol lacks the feature.", "note"))
    size = f'width="{WIDTH}" height="{bottom + 40}" viewBox="0 0 {WIDTH} {bottom + 40}"'
    head = [f'<svg xmlns="http://www.w3.org/2000/svg" {size} role="img">', f"<title>{title}</title>", f"<style>{STYLE}</style>"]
    return "\n".join([*head, *shapes, "</svg>\n"])
