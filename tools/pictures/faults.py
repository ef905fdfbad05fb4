"""Draws what an application loses when lock holders freeze and when servers restart, from the tables of two pages."""
from svg import BAD, GOOD, MUTED, PLAIN, box, line, picture, text

COLUMNS, CELL_WIDTH, ROW_HEIGHT = (190, 410, 630), 210, 44
STARTER, MUTEX = "Baton, Spring starter", "Baton, bare Mutex"


def table(page, head):
    """Returns the rows of the table whose first line starts with head, as dictionaries."""
    lines = page[page.index(head):].split("\n\n")[0].splitlines()
    names, _, *rows = ([cell.strip() for cell in each.strip("|").split("|")] for each in lines)
    return [dict(zip(names, row)) for row in rows]


def grid(y, heading, detail, columns, rows):
    """Draws rows of a name and three cells. A cell is its words and its style."""
    parts = [text(20, y + 29, heading, font_size=16, font_weight=600), text(20, y + 50, detail, MUTED, font_size=12.5)]
    parts += [text(x + CELL_WIDTH // 2, y + 80, name, MUTED, text_anchor="middle") for x, name in zip(COLUMNS, columns)]
    for index, (name, cells) in enumerate(rows):
        top = y + 90 + index * ROW_HEIGHT
        parts.append(text(20, top + 23, name, font_weight=600))
        parts += [box(x, top, CELL_WIDTH, *cell) for x, cell in zip(COLUMNS, cells)]
    return parts, y + 100 + len(rows) * ROW_HEIGHT


def outcome(count, words):
    return words, GOOD if count == "0" else BAD


def draw(frozen_page, benchmarks_page):
    bank = {(row["Library"], row["Protection"]): row for row in table(frozen_page, "| Library | Protection |")}
    restarts = [row for row in table(benchmarks_page, "| Library | Server | Events |") if row["Server"] == "Apache"]

    def lost(library, protection):
        if library == STARTER:
            # One run measures the starter, whose defaults include both protections.
            count = bank[library, "default"]["Lost deposits"]
            return outcome(count, f"{count} lost") if protection == "none" else ("on by default", PLAIN)
        row = bank.get((library, protection))
        if not row:
            return "no fencing token", PLAIN
        count = row["Lost deposits"]
        if protection == "fence":
            return outcome(count, f"{count} lost, " + ("built in" if library == MUTEX else "written by hand"))
        # Only a fence rules losses out.
        return ("0 lost in this run", PLAIN) if count == "0" else (f"{count} lost", BAD)

    def effects(row):
        return ", ".join(f"{row[kind]} {kind.lower()}" for kind in ("Lost", "Duplicated", "Unprocessed") if row[kind] != "0") or "0"

    libraries = list(dict.fromkeys(library for library, _ in bank))
    top, y = grid(0, "Lock holders freeze: lost updates in PostgreSQL",
                  f"{bank[MUTEX, 'none']['Freezes']} freezes in each run, but {bank[STARTER, 'default']['Freezes']} with Baton's starter "
                  f"and {bank[MUTEX, 'fence']['Freezes']} with the fence of its Mutex",
                  ("lock with nothing added", "check before the write", "fence in the database"),
                  [(library, [lost(library, protection) for protection in ("none", "check", "fence")]) for library in libraries])
    bottom, height = grid(y, "Servers restart: what the application notices",
                          f"{restarts[0]['Events']} restarts and leader kills of three Apache ZooKeeper servers. "
                          "An unprocessed queue item had not arrived a minute later.",
                          ("failed calls and job runs", "wrong or missing effects", "leadership changes"),
                          [(row["Library"], [outcome(count, count) for count in (row["Errors"], effects(row), row["Leadership changes"])])
                           for row in restarts])

    def losses(*protections):
        return ", ".join(f"""{library.replace(", ", "'s ")} {row['Lost deposits']}"""
                         for (library, protection), row in bank.items() if protection in protections)

    restarted = "; ".join(f"{row['Library']}: {effects(row)}" for row in restarts)
    title = (f"Updates lost to frozen holders with nothing added to the lock: {losses('default', 'none')}. With a fence added: {losses('fence')}. "
             f"Wrong or missing effects during server restarts, with {restarted}.")
    return picture(title, height, top + [line(f"M20 {y}H840")] + bottom)
