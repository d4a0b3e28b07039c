# The programs behind src/model/library-remedies.ts. Each is a row of libraries.yaml, which is tested as it is, and once with each remedy.
# A remedy replaces texts in the row's sources.
redlock-independent-using:
  redlock-one-attempt: &one-attempt
    "new Redis(url)": "new Redis(url, { commandTimeout: 200 })"
    "new Redlock(clients)": "new Redlock(clients, { retryCount: 0, driftFactor: 0.1 })"
sesamecare-redlock-independent-using:
  sesamecare-one-attempt: *one-attempt
redsync-independent-renewing:
  redsync-timeout:
    "return goredis.NewPool(client.NewClient(must(client.ParseURL(url))))": |-
      options := must(client.ParseURL(url))
      options.ContextTimeoutEnabled = true
      return goredis.NewPool(client.NewClient(options))
    "redsync.WithExpiry(lease))": "redsync.WithExpiry(lease), redsync.WithTimeoutFactor(0.25))"
  redsync-restore:
    "redsync.WithExpiry(lease))": "redsync.WithExpiry(lease), redsync.WithSetNXOnExtend())"
rueidislock-single:
  rueidislock-no-cache:
    "locks := must(": |-
      options := rueidis.MustParseURL(os.Getenv("REDIS_URL"))
      options.DisableCache = true
      locks := must(
    'ClientOption:   rueidis.MustParseURL(os.Getenv("REDIS_URL"))': "ClientOption: options"
    "NoLoopTracking: true,": "NoLoopTracking: true, TryNextAfter: 500 * time.Millisecond,"
    'rueidis/rueidislock"': 'rueidis/rueidislock"; "time"'
python-redis-lock-sentinel-renewing: {}
redisson-single: {}
