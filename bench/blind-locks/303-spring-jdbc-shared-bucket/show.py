"""c1 takes the lock for 20 s, and releases it. Does c2 get it soon?"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

import pwd

binaries = max(Path("/usr/lib/postgresql").glob("*/bin"))
folder, port = scratch(), free_port()
owner = {}
if os.geteuid() == 0:  # PostgreSQL does not run as root.
    owner = {"user": "postgres"}
    os.chown(folder, pwd.getpwnam("postgres").pw_uid, -1)


def postgres(tool, *words):
    subprocess.run([binaries / tool, "-D", f"{folder}/data", *words],
                   check=True, cwd=folder, stdout=subprocess.DEVNULL, **owner)


postgres("initdb", "-U", "postgres", "-A", "trust", "--no-sync")
postgres("pg_ctl", "start", "-l", f"{folder}/log", "-o", f"-h 127.0.0.1 -p {port} -k {folder}")
atexit.register(postgres, "pg_ctl", "stop", "-m", "immediate")

first, second = Program("c1", port, lease=20000), Program("c2", port, lease=20000)
first.enter()
first.leave()
entered = second.enters(6)
verdict(not entered, f"c2 entered within 6 s of the release: {entered}")
