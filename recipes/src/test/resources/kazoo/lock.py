"""Runs a kazoo client with one lock. It reads commands from standard input, and prints one line as the reply to each.

usage: lock.py <connect string> <path of the lock> [<label of other participants' names>...]
"""
import os
import sys

from kazoo.client import KazooClient

client = KazooClient(hosts=sys.argv[1], timeout=30)
client.start(timeout=60)
lock = client.Lock(sys.argv[2], "somebody of kazoo's", extra_lock_patterns=sys.argv[3:])


def held():
    """Returns the fencing token: the zxid of the transaction that created the node."""
    return "held %d" % client.get(lock.path + "/" + lock.node)[1].czxid


def take_turns(count, witness):
    """Acquires the lock several times. Each holder creates the same file, which fails if there is another holder."""
    for _ in range(count):
        with lock:
            os.close(os.open(witness, os.O_CREAT | os.O_EXCL | os.O_WRONLY))
            client.exists(lock.path)
            os.unlink(witness)


print("ready", flush=True)
for line in sys.stdin:
    word, *arguments = line.split()
    if word == "acquire":
        lock.acquire()
        answer = held()
    elif word == "try":
        answer = held() if lock.acquire(blocking=False) else "taken"
    elif word == "release":
        lock.release()
        answer = "released"
    elif word == "contenders":
        answer = "%d contenders" % len(lock.contenders())
    elif word == "turns":
        take_turns(int(arguments[0]), arguments[1])
        answer = "done"
    else:
        sys.exit("what is " + line)
    print(answer, flush=True)
client.stop()
