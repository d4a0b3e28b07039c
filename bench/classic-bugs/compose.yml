# Without a registry, set REDIS_IMAGE to the image of `redlock-chaos images build redis`.
services:
  redis:
    image: ${REDIS_IMAGE:-redis:7}
    command: redis-server --protected-mode no
    expose: [6379]
