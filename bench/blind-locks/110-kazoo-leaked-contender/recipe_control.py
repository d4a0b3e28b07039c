"""kazoo's lock with the idea of its pull request 760: the clean-up outlasts a lost connection."""

import time

from kazoo.exceptions import ConnectionLoss, KazooException, OperationTimeoutError
from kazoo.recipe import lock


class Lock(lock.Lock):
    def _best_effort_cleanup(self):
        while True:
            try:
                if node := self.node or self._find_node():
                    self._delete_node(node)
                return
            except (ConnectionLoss, OperationTimeoutError):
                time.sleep(0.1)
            except KazooException:  # the node is gone, or its session is
                return
