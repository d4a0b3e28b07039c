"""A refused instance loses its connection, but not its session, as it deletes its node."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

port = free_port()
jar = os.environ.get("ZOOKEEPER_CLASSPATH", "/usr/share/java/zookeeper.jar")
config = Path(scratch(), "zoo.cfg")
config.write_text(f"clientPortAddress=127.0.0.1\nclientPort={port}\ndataDir={config.parent}\n"
                  "tickTime=500\nadmin.enableServer=false\n")
serve(["java", "-cp", jar, "org.apache.zookeeper.server.ZooKeeperServerMain", config], port)
cut = threading.Event()


def cut_first_delete(request):
    if request[8:12] == b"\0\0\0\2" and b"__lock__" in request and not cut.is_set():
        cut.set()
        return False


holder = Program("c1", port, lease=4000)
refused = Program("c2", proxy(port, cut_first_delete), lease=4000)
holder.enter()
refused.send()
refused.expect("refused")
assert cut.is_set()
holder.leave()
entered = holder.enters(10)
verdict(not entered, f"the lock, which nobody holds, could be taken within 10 s: {entered}")
