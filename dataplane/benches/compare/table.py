"""Samples as Markdown tables."""

import statistics


def table(samples):
    """One table for each scenario that has load, one for memory."""
    scenarios = list(dict.fromkeys(sample["scenario"] for sample in samples))
    loads = [name for name in scenarios if any("us" in sample for sample in samples if sample["scenario"] == name)]
    memory = list(dict.fromkeys(sample["scenario"] for sample in samples if "mib" in sample))
    proxies = list(dict.fromkeys(sample["proxy"] for sample in samples))
    lines = []
    for title, field, unit in (("us/req", "us", 1), ("kreq/s", "rate", 1000)):
        lines += ["", f"| {title} | " + " | ".join(proxies) + " |", "| --- " * (1 + len(proxies)) + "|"]
        for name in loads:
            lines.append(f"| {name} | " + " | ".join(spread(samples, proxy, name, field, 1, unit) for proxy in proxies) + " |")
    if "6000/s" in loads:
        lines += ["", "| proxy | 6,000/s: us/req | p50 us | p99 us | p99.9 us |", "| --- | --- | --- | --- | --- |"]
        for proxy in proxies:
            fields = [("us", 1), ("p50", 0), ("p99", 0), ("p999", 0)]
            cells = [spread(samples, proxy, "6000/s", field, digits) for field, digits in fields]
            lines.append(f"| {proxy} | " + " | ".join(cells) + " |")
    if memory:
        lines += ["", "| proxy | " + " | ".join(f"{name}: MiB" for name in memory) + " |", "| --- " * (1 + len(memory)) + "|"]
        for proxy in proxies:
            lines.append(f"| {proxy} | " + " | ".join(spread(samples, proxy, name, "mib", 1) for name in memory) + " |")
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
            pairs = sorted(a - b if difference else a / b for a, b in zip(own, first))
            outside = max(int(len(pairs) / 2 - 0.98 * len(pairs) ** 0.5), 0)
            low, middle, high = (f"{v:.{digits}f}" for v in (pairs[outside], statistics.median(pairs), pairs[-1 - outside]))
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


def absent(samples, proxy, scenario):
    return "unsupported" if values(samples, proxy, scenario, "unsupported") else "-"


def values(samples, proxy, scenario, field):
    return [s[field] for s in samples if s["proxy"] == proxy and s["scenario"] == scenario and field in s]


def unsupported(samples):
    return "\n".join(f"Unsupported: {s['proxy']} {s['scenario']}: {s['unsupported']}" for s in samples if "unsupported" in s)


def errors(samples):
    seen = [f"{s['proxy']} {s['scenario']}: {s['errors']}" for s in samples if s.get("errors")]
    return "Errors: " + ("; ".join(seen) or "none")
