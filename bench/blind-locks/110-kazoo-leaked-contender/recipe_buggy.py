"""kazoo's lock as it was released."""

from kazoo.recipe.lock import Lock  # noqa: F401
