"""Initiates a replica set. The arguments are the addresses that its members announce."""
import sys

import pymongo

members = [{"_id": index, "host": address} for index, address in enumerate(sys.argv[1:])]
# By default an election begins after 10 s.
settings = {"electionTimeoutMillis": 2000, "heartbeatIntervalMillis": 500}
first = pymongo.MongoClient(sys.argv[1], directConnection=True)
first.admin.command("replSetInitiate", {"_id": "rs", "members": members, "settings": settings})
