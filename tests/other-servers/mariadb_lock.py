"""GET_LOCK on MariaDB or MySQL. The lock belongs to the connection.

The holder pings the server, and reports a lost connection. With RECONNECT=1 the ping connects again, and hides the loss.
"""
import os
import select
import sys

import pymysql

KEY = os.environ["LOCK_KEY"]
RECONNECT = os.environ.get("RECONNECT") == "1"
db = pymysql.connect(host=os.environ["DB_HOST"], port=int(os.environ["DB_PORT"]), user="root", ssl_disabled=True)


def query(sql):
    with db.cursor() as cursor:
        cursor.execute(sql, [KEY])
        return cursor.fetchone()[0]


def work():
    """Works until a line comes, or the connection is lost."""
    while not select.select([sys.stdin], [], [], 0.05)[0]:
        try:
            db.ping(reconnect=RECONNECT)
        except pymysql.Error as error:
            if not RECONNECT:
                print("lost", KEY, error)
                break
    input()


while True:
    input(f"try {KEY}\n")
    if query("SELECT GET_LOCK(%s, 0)"):
        print("enter", KEY)
        work()
        query("SELECT RELEASE_LOCK(%s)")
