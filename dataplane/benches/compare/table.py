"""Samples as Markdown tables."""

import statistics

from ranking import absent, estimate, values


def table(samples):
    """The spread of the CPU time and of the rate, for each scenario that has load."""
    scenarios = list(dict.fromkeys(sample["scenario"] for sample in samples))
    loads = [name for name in scenarios if any("us" in sample for sample in samples if sample["scenario"] == name)]
    proxies = list(dict.fromkeys(sample["proxy"] for sample in samples))
    lines = []
    for title, field, unit in (("us/req", "us", 1), ("kreq/s", "rate", 1000)):
        lines += ["", f"| {title} | " + " | ".join(proxies) + " |", "| --- " * (1 + len(proxies)) + "|"]
        for name in loads:
            lines.append(f"| {name} | " + " | ".join(spread(samples, proxy, name, field, 1, unit) for proxy in proxies) + " |")
    return "\n".join(lines)


def compared(samples, difference):
    """Medians, and how each proxy compares with the first one in the same round: median of the ratios or differences, and its
    95 % confidence interval."""
    samples = [sample for sample in samples if "round" in sample or "unsupported" in sample]
    names = list(dict.fromkeys(sample["proxy"] for sample in samples))
    columns = list(dict.fromkeys((s["scenario"], field) for s in samples for field in ("us", "p50", "p99") if field in s))
    titles = dict(us="us/req", p50="p50 us", p99="p99 us")
    sign, digits = ("-", 1) if difference else ("/", 2)
    lines = ["| | " + " | ".join(f"{scenario}: {titles[field]} | {sign} {names[0]}" for scenario, field in columns) + " |"]
    lines += ["| --- " * (1 + 2 * len(columns)) + "|"]
    for name in names:
        cells = []
        for column in columns:
            own, first = values(samples, name, *column), values(samples, names[0], *column)
            if not own:
                cells += [absent(samples, name, column[0]), ""]
                continue
            if not first:
                cells += [f"{statistics.median(own):.1f}", "-"]
                continue
            pairs = [a - b if difference else a / b for a, b in zip(own, first)]
            middle, low, high = (f"{v:.{digits}f}" for v in estimate(pairs))
            cells += [f"{statistics.median(own):.1f}", "" if name == names[0] else f"**{middle}** ({low} to {high})"]
        lines.append(f"| {name} | " + " | ".join(cells) + " |")
    return "\n".join(lines)


def spread(samples, proxy, scenario, field, digits, unit=1):
    """min/**median**/max, or the one value."""
    seen = [value / unit for value in values(samples, proxy, scenario, field)]
    if not seen:
        return absent(samples, proxy, scenario)
    if len(seen) == 1:
        return f"{seen[0]:.{digits}f}"
    return f"{min(seen):.{digits}f}/**{statistics.median(seen):.{digits}f}**/{max(seen):.{digits}f}"


def unsupported(samples):
    return "\n".join(f"Unsupported: {s['proxy']} {s['scenario']}: {s['unsupported']}" for s in samples if "unsupported" in s)


def errors(samples):
    seen = [f"{s['proxy']} {s['scenario']}: {s['errors']}" for s in samples if s.get("errors")]
    return "Errors: " + ("; ".join(seen) or "none")
