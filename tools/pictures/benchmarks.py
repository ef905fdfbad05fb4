"""Draws the charts for docs/evidence/benchmarks.json, and updates the pages that quote its numbers."""
import json
import re

from svg import GREEN, GRAY, INK, MUTED, element, line, picture, text

METRICS = {
    "THROUGHPUT": "operations", "P50": "latency p50", "P99": "latency p99", "CPU": "server CPU", "DISK": "written to disk",
    "HEAP": "live heap", "RESTART_CLEAN": "restart after clean stop", "RESTART_KILLED": "restart after kill",
    "START": "start to first answer", "IDLE_CPU": "CPU when idle", "RESIDENT": "resident memory", "THREADS": "thread count",
    "WRITE_GAP": "time without writes", "P999": "latency p99.9", "SNAPSHOTS": "snapshots"}
BAR_LEFT, BAR_WIDTH_MAX, ROW_HEIGHT = 330, 300, 54


def load(file):
    return {(row["workload"], row["metric"]): row for row in json.loads(file.read_text())}


def number(value):
    """Rounds to two significant digits, because the runs differ by more than that."""
    value = float(f"{value:.2g}")
    return f"{value:,.0f}" if value >= 10 else f"{value:.1f}" if value >= 1 else f"{value:.2f}"


def median(row, side):
    return number(row[side]["median"])


def bars(y, name, detail, row):
    """Draws the medians of Baton and Apache on a zero-based axis, each with its range over the rounds."""
    scale = BAR_WIDTH_MAX / max(row["baton"]["max"], row["apache"]["max"])
    parts = [line(f"M20 {y}H840"), text(20, y + 23, name, font_weight=600), text(20, y + 42, detail, MUTED, font_size=12.5),
             text(840, y + 33, number(row["ratio"]) + "×", font_size=16, font_weight=600, text_anchor="end")]
    for top, side, color in ((y + 9, "baton", GREEN), (y + 29, "apache", GRAY)):
        low, length, high = (round(row[side][key] * scale) for key in ("min", "median", "max"))
        parts.append(text(BAR_LEFT - 8, top + 13, side.capitalize(), MUTED, font_size=12.5, text_anchor="end"))
        parts.append(element("rect", x=BAR_LEFT, y=top, width=length, height=16, rx=2, fill=color))
        if row[side]["rounds"] > 1:
            parts.append(line(f"M{BAR_LEFT + low} {top + 4}v8m0 -4H{BAR_LEFT + high}m0 -4v8", INK))
        unit = {"1/s": "/s"}.get(row["unit"], " " + row["unit"].replace("us", "µs"))
        parts.append(text(BAR_LEFT + high + 8, top + 13, median(row, side) + unit, font_size=12.5))
    return parts


def chart(heading, rows):
    """Draws rows of a name, a detail, and a row of the JSON file."""
    parts = [text(20, 29, heading, font_weight=600), text(840, 29, "ratio", MUTED, font_size=12.5, text_anchor="end")]
    for index, row in enumerate(rows):
        parts += bars(44 + index * ROW_HEIGHT, *row)
    y = 44 + len(rows) * ROW_HEIGHT
    note = "Bars are medians, and thin lines are ranges. Each pair has its own scale. Clients and servers share two cores."
    return picture(heading + " The table below has the numbers.", y + 40,
                   parts + [line(f"M20 {y}H840"), text(20, y + 25, note, MUTED, font_size=12.5)])


def of_servers(results, heading, *metrics):
    def detail(row):
        return METRICS[row["metric"]] + (", three servers" if row["workload"].endswith(" x3") else "")

    return chart(heading, [(row["workload"], detail(row), row) for row in results.values() if row["metric"] in metrics])


def throughput(results):
    return of_servers(results, "Server throughput. Higher is better.", "THROUGHPUT")


def times(results):
    return of_servers(results, "Latencies, outages and startup times. Lower is better.",
                      "P50", "P99", "P999", "WRITE_GAP", "RESTART_CLEAN", "RESTART_KILLED", "START")


def costs(results):
    return of_servers(results, "Memory, threads, and CPU time when idle. Lower is better.",
                      "HEAP", "RESIDENT", "THREADS", "IDLE_CPU")


def cells(row):
    """Returns the cells for Baton, Apache and their ratio."""
    def figure(side):
        each = row[side]
        return median(row, side) + (f" ({number(each['min'])}-{number(each['max'])})" if each["rounds"] > 1 else "")

    return [figure("baton"), figure("apache"), number(row["ratio"])]


def table_row(*values):
    return re.sub("  +", " ", "| " + " | ".join(values) + " |\n")


def replace_once(pattern, replacement, page):
    page, count = re.subn(pattern, lambda _: replacement, page)
    if count != 1:
        raise SystemExit(f"a page must have one place for the figures, but has {count}: {pattern}")
    return page


def update_page(results, page):
    servers = "".join(
        table_row(row["workload"], METRICS[row["metric"]] + ("" if row["metric"] == "THREADS" else ", " + row["unit"]), *cells(row))
        for row in results.values())
    head = "| Workload | Metric | Baton | Apache | Ratio |\n|---|---|---:|---:|---:|\n"
    return replace_once(re.escape(head) + r"(?:\|.*\n)+", head + servers, page)
