"""The fencing diagram and the recipe diagrams, with znodes on the left and clients on the right."""
from svg import ABSENT, BAD, BLUE, GOOD, GREEN, GRAY, MONO, MUTED, PLAIN, RED, arrow, box, line, picture, text

ZNODE_RIGHT, CLIENT_LEFT = 330, 510


def fencing():
    return picture(
        "Service A pauses and loses its lock. Service B gets the lock with a larger token, and stores it"
        " before it reads. The database rejects A's late write.", 316, [
            text(20, 49, "Service A", font_weight=600),
            box(110, 26, 170, "holds the lock, token 33", GOOD),
            box(280, 26, 270, "paused, for example by a full GC", ABSENT),
            box(550, 26, 290, "continues with token 33", BAD),
            text(20, 147, "Database", font_weight=600),
            line("M110 142H840"),
            box(135, 124, 120, "stores 33", GOOD),
            box(375, 124, 120, "stores 34", GOOD),
            box(560, 124, 140, "rejects: 33 < 34", BAD),
            box(730, 124, 110, "accepts", GOOD),
            text(20, 245, "Service B", font_weight=600),
            box(110, 222, 240, "waits for the lock", PLAIN),
            box(350, 222, 490, "holds the lock, token 34", GOOD),
            arrow("M195 62V122", GREEN), text(203, 98, "token 33, then read", GREEN),
            arrow("M435 222V162", GREEN), text(443, 197, "token 34, then read", GREEN),
            arrow("M630 62V122", RED), text(638, 98, "late write, token 33", RED),
            arrow("M785 222V162", GREEN), text(777, 197, "write, token 34", GREEN, text_anchor="end"),
            line("M350 186V221", MUTED, stroke_dasharray="3 3"),
            text(342, 197, "A's session expires", MUTED, text_anchor="end", font_size=12.5),
            text(20, 295, "Each holder stores its fencing token before it reads."
                          " From then on, the database rejects smaller tokens.", MUTED)])


def middle(row):
    return int(36 + 48 * row)


def tree(row, path, *children):
    """Draws a path, and its children in the next rows. A child is a pair of name and style."""
    parts = [box(20, middle(row) - 18, ZNODE_RIGHT - 20, "", {"fill": "#ffffff", "stroke": GRAY}),
             text(32, middle(row) + 5, path, font_family=MONO, font_size=13, font_weight=600)]
    for number, (name, style) in enumerate(children, 1):
        y = middle(row + number)
        parts += [line(f"M38 {middle(row) + 18}V{y}H56", GRAY), box(56, y - 18, ZNODE_RIGHT - 56, "", style),
                  text(68, y + 5, name, font_family=MONO, font_size=13)]
    return parts


def client(row, words, style, owns=(), waits_for=()):
    """Draws a client that owns the ephemeral znodes in some rows, and watches those in others."""
    return ([line(f"M{CLIENT_LEFT} {middle(row)}L{ZNODE_RIGHT} {middle(to)}", MUTED, stroke_dasharray="3 3") for to in owns]
            + [arrow(f"M{CLIENT_LEFT} {middle(row) + 8 * sign(to - row)}L{ZNODE_RIGHT + 2} {middle(to) - 8 * sign(to - row)}", BLUE)
               for to in waits_for]
            + [box(CLIENT_LEFT, middle(row) - 18, 330, words, style)])


def sign(number):
    return (number > 0) - (number < 0)


def recipe(title, rows, caption, parts):
    y = middle(rows)
    return picture(title, y + 46, parts + [
        line(f"M20 {y - 5}h40", MUTED, stroke_dasharray="3 3"), text(68, y, "owns this ephemeral znode", MUTED, font_size=12.5),
        arrow(f"M270 {y - 5}h40", BLUE), text(318, y, "waits for a change of this znode or its children", MUTED, font_size=12.5),
        text(20, y + 26, caption, MUTED)])


def mutex():
    return recipe(
        "Three clients have a znode each. A has the lowest number and holds the lock. B waits for A, and C waits for B.", 4,
        "The lowest number holds the lock. Each other client waits until the znode before its own is deleted.",
        tree(0, "/locks/ledger", ("_c_<uuid>-lock-0000000007", GOOD), ("_c_<uuid>-lock-0000000008", PLAIN),
             ("_c_<uuid>-lock-0000000009", PLAIN))
        + client(1, "A holds the lock", GOOD, owns=[1])
        + client(2, "B waits for A", PLAIN, owns=[2], waits_for=[1])
        + client(3, "C waits for B", PLAIN, owns=[3], waits_for=[2]))


def election():
    return recipe(
        "Three participants have a znode each. A has the lowest number and leads. B waits for A, and C waits for B."
        " A view follows the leader.", 4,
        "The lowest number leads. If A resigns or its session expires, its znode is deleted, and B leads.",
        tree(0, "/leaders/billing", ("_c_<uuid>-latch-0000000000", GOOD), ("_c_<uuid>-latch-0000000001", PLAIN),
             ("_c_<uuid>-latch-0000000002", PLAIN))
        + client(0, "a LeaderView follows the leader", PLAIN, waits_for=[0])
        + client(1, "A leads", GOOD, owns=[1])
        + client(2, "B waits for A", PLAIN, owns=[2], waits_for=[1])
        + client(3, "C waits for B", PLAIN, owns=[3], waits_for=[2]))


def work_queue():
    return recipe(
        "Consumer A has claimed the only item. Consumer B waits for a new item, or for that claim to be released.", 5,
        "An ack deletes the item and its claim. If A's session expires, only the claim is deleted, and B gets the item.",
        tree(0, "/queues/mails", ("queue-0000000004", PLAIN))
        + tree(2, "/queues/mails-claims", ("queue-0000000004", GOOD), ("queue-0000000004-<id>", GOOD))
        + client(1, "B waits for a new or a released item", PLAIN, waits_for=[0, 2])
        + client(3, "A has claimed item 4 and works on it", GOOD, owns=[3, 4]))


def double_barrier():
    return recipe(
        "To enter, A and B wait for the znode ready, which the last participant creates."
        " To leave, they wait until C's znode is deleted.", 7.5,
        "This barrier has three participants. C enters last and creates ready. One of them deletes it when all have left.",
        [text(CLIENT_LEFT, middle(0) + 5, "Enter: C has not arrived", font_weight=600)]
        + tree(0, "/barriers/race", ("<uuid of A>", PLAIN), ("ready  (does not exist yet)", ABSENT), ("<uuid of B>", PLAIN))
        + client(1, "A waits for ready", PLAIN, owns=[1], waits_for=[2])
        + client(3, "B waits for ready", PLAIN, owns=[3], waits_for=[2])
        + [line(f"M20 {middle(3.75)}H840"), text(CLIENT_LEFT, middle(4.5) + 5, "Leave: C has not finished", font_weight=600)]
        + tree(4.5, "/barriers/race", ("ready", GOOD), ("<uuid of C>", GOOD))
        + client(5.5, "C is still working", GOOD, owns=[5.5, 6.5])
        + client(6.5, "A and B have left, and wait for C", PLAIN, waits_for=[6.5]))
