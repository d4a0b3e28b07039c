/**
 * A *layer* is a queue or a cache that creates its driver's connections, and so has settings of its
 * own. The proxy tells it by the names of its keys.
 */

import type { ClientId } from './clients.ts';

interface Layer {
  /** The libraries that name their keys in this way. */
  readonly clients: readonly [ClientId, ...ClientId[]];
  /** The driver on which the benchmark runs them. Their lines fit no other. */
  readonly driver: ClientId;
  readonly isCache?: true;
}

export const LAYERS = {
  bullmq: { clients: ['bullmq'], driver: 'ioredis' },
  bull: { clients: ['bull'], driver: 'ioredis' },
  'bull-or-bullmq': { clients: ['bullmq', 'bull'], driver: 'ioredis' },
  celery: { clients: ['celery'], driver: 'redis-py' },
  'celery-results': { clients: ['celery-results'], driver: 'redis-py' },
  rq: { clients: ['rq'], driver: 'redis-py' },
  dramatiq: { clients: ['dramatiq'], driver: 'redis-py' },
  asynq: { clients: ['asynq'], driver: 'go-redis' },
  django: { clients: ['django-cache', 'django-redis'], driver: 'redis-py', isCache: true },
  'flask-caching': { clients: ['flask-caching'], driver: 'redis-py', isCache: true },
} as const satisfies Record<string, Layer>;

export type LayerId = keyof typeof LAYERS;

export const LAYER_IDS = Object.keys(LAYERS) as LayerId[];

/** The libraries of all queues on this driver. */
export const queuesOn = (driver: ClientId): ClientId[] =>
  Object.values<Layer>(LAYERS).flatMap((layer) =>
    layer.driver === driver && !layer.isCache ? layer.clients : [],
  );

export const clientsOfLayer = (layer: LayerId): readonly ClientId[] => LAYERS[layer].clients;
