"""What the programs for PyMySQL with SQLAlchemy share."""
import os

from sqlalchemy import make_url, text

url = make_url(os.environ["DATABASE_URL"]).set(drivername="mysql+pymysql")

ORDER = ["INSERT INTO orders () VALUES ()", "INSERT INTO payments () VALUES ()"]


def run(engine, *statements):
    with engine.begin() as connection:
        return [connection.execute(text(statement)) for statement in statements][-1]
