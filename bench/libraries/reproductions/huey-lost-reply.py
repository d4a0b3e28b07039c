# Huey: if the reply to the acquire is lost, the lock stays taken for ever, although nobody has it.
#   pip install huey==3.5.5 redis==8.2.1
#   python huey-lost-reply.py 127.0.0.1 6379
import os
import socket
import sys
import threading

from huey import RedisHuey

host, port = sys.argv[1], int(sys.argv[2])
name = "reports{}".format(os.getpid())
listener = socket.create_server(("127.0.0.1", 0))


def relay():
    """Passes one connection on to Redis, and closes it in place of the reply to HSETNX."""
    with listener.accept()[0] as client, socket.create_connection((host, port)) as server:
        threading.Thread(target=answer, args=(server, client), daemon=True).start()
        while b"HSETNX" not in (request := client.recv(65536)):
            server.sendall(request)
        client.shutdown(socket.SHUT_RDWR)
        server.sendall(request)


def answer(server, client):
    try:
        while reply := server.recv(65536):
            client.sendall(reply)
    except OSError:
        pass


thread = threading.Thread(target=relay)
thread.start()
try:
    with RedisHuey(name, port=listener.getsockname()[1]).lock_task("report"):
        print("the task ran")
except Exception as error:
    print("the task did not run:", type(error).__name__)
thread.join()

huey = RedisHuey(name, host=host, port=port)
print("expected: the lock is free, or expires")
print("observed: locked: {}; seconds to live: {}".format(
    huey.lock_task("report").is_locked(), huey.storage.conn.ttl(huey.storage.result_key)))
