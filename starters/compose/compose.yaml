x-shop: &shop
  build: .
  environment:
    DATABASE_URL: postgres://shop:shop@postgres:5432/shop
    REDIS_URL: redis://redis:6379
  depends_on:
    postgres:
      condition: service_healthy
    redis:
      condition: service_started

services:
  web:
    <<: *shop
    command: node web.js
    ports: ["127.0.0.1:8080:8080"]
  worker:
    <<: *shop
    command: node worker.js
  redis:
    image: redis:7
  postgres:
    image: postgres:15
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD: shop
      POSTGRES_DB: shop
    healthcheck:
      test: pg_isready --host 127.0.0.1 --username shop
      interval: 1s
      retries: 60
