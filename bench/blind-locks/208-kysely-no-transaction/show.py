"""One instance is inside a migration. Does another begin it too?"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

folder, port = scratch(), free_port()
user = []
if os.geteuid() == 0:  # PostgreSQL refuses to run as root
    user = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"]
    subprocess.run(["chown", "nobody", folder], check=True)
programs = Path(os.environ.get("PG_BIN") or max(Path("/usr/lib/postgresql").glob("*/bin")))
subprocess.run([*user, programs / "initdb", "-N", "-U", "postgres", "-A", "trust", folder],
               check=True, capture_output=True, cwd="/")
serve([*user, programs / "postgres", "-D", folder, "-h", "127.0.0.1", "-p", str(port), "-k", folder], port)
time.sleep(1)

first, second = Program("c1", port), Program("c2", port)
first.enter()
entered = second.enters(3)
if not entered:
    first.leave()
    second.expect("enter")
verdict(entered, f"a second instance entered the migration at the same time: {entered}")
