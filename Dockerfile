# redlock-chaos with its servers, except for Kubernetes, as local processes. docs/start/install.md says how to run it.
#   docker build --tag redlock-chaos .
FROM node:26-bookworm-slim AS package
WORKDIR /source
COPY . .
RUN npm ci --ignore-scripts --no-audit --no-fund \
  && npm run build \
  && mkdir /package \
  && npm pack --ignore-scripts --pack-destination /package

FROM ghcr.io/shopify/toxiproxy:2.13.0 AS toxiproxy
FROM hashicorp/consul:1.14.11 AS consul

FROM node:26-bookworm-slim
RUN apt-get update \
  && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends \
    default-jre-headless etcd-server libzookeeper-java pgbouncer postgresql procps python-is-python3 python3-pip redis-server \
  && rm -rf /var/lib/apt/lists/*
COPY --from=toxiproxy /toxiproxy /usr/local/bin/toxiproxy-server
COPY --from=consul /bin/consul /usr/local/bin/consul
# Consul 1.14 is under the MPL 2.0, which asks for the licence and the source's address beside each copy.
RUN mkdir -p /usr/share/doc/consul \
  && cp /usr/share/common-licenses/MPL-2.0 /usr/share/doc/consul/LICENSE \
  && echo 'Consul, copyright HashiCorp, Inc. Source: https://github.com/hashicorp/consul/tree/v1.14.11' >/usr/share/doc/consul/NOTICE
COPY --from=package /package /package
RUN npm install --global --no-audit --no-fund /package/*.tgz && rm -r /package
# `pip install redis` in an image that is made from this one, without a virtual environment.
ENV PIP_BREAK_SYSTEM_PACKAGES=1 LANG=C.UTF-8
WORKDIR /app
ENTRYPOINT ["redlock-chaos"]
