import os
from datetime import datetime

from sqlalchemy import ForeignKey, create_engine, event, func, make_url
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column, sessionmaker

url = make_url(os.environ["DATABASE_URL"]).set(drivername="postgresql+pg8000", query={})
engine = create_engine(url, connect_args={"timeout": 4}, pool_size=8, pool_timeout=4)
Session = sessionmaker(engine, expire_on_commit=False)


@event.listens_for(engine, "handle_error")
def discard_unusable_connections(context):
    error = context.original_exception
    if isinstance(error, OSError) or "read-only transaction" in str(error):
        context.is_disconnect = True


class Base(DeclarativeBase):
    pass


class Team(Base):
    __tablename__ = "teams"
    slug: Mapped[str] = mapped_column(primary_key=True)
    prefix: Mapped[str]


class Ticket(Base):
    __tablename__ = "tickets"
    id: Mapped[int] = mapped_column(primary_key=True)
    team: Mapped[str] = mapped_column(ForeignKey("teams.slug"))
    number: Mapped[int] = mapped_column(index=True)
    subject: Mapped[str]
    opened_at: Mapped[datetime] = mapped_column(server_default=func.now())


class History(Base):
    __tablename__ = "ticket_history"
    id: Mapped[int] = mapped_column(primary_key=True)
    ticket_id: Mapped[int] = mapped_column(ForeignKey("tickets.id"))
    action: Mapped[str]


if __name__ == "__main__":
    Base.metadata.create_all(engine)
    with Session.begin() as db:
        db.merge(Team(slug="support", prefix="SUP"))
