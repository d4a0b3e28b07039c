// go-zero's RedisLock, which is reentrant.
package main

import (
	"net/url"
	"os"

	"github.com/tal-tech/go-zero/core/stores/redis"
)

func holding(lock *redis.RedisLock, inside func() error) error {
	if granted, err := lock.Acquire(); !granted {
		return err
	}
	defer lock.Release()
	return inside()
}

func main() {
	client := redis.New(must(url.Parse(os.Getenv("REDIS_URL"))).Host)
	serve(func() error {
		lock := redis.NewRedisLock(client, key)
		lock.SetExpire(int(lease.Seconds()))
		return holding(lock, func() (err error) {
			mayWork := os.Getenv("LOCK_REENTRANT") == ""
			if !mayWork {
				err = holding(lock, func() error { mayWork = true; return nil })
			}
			if mayWork {
				work(nil)
			}
			return err
		})
	})
}
