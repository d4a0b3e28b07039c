package main

import (
	"context"
	"net/http"

	"github.com/labstack/echo/v5"
	"github.com/redis/go-redis/v9"
)

const (
	requestsPerMinute = 20000
	countScript       = `
local count = redis.call('INCR', KEYS[1])
if count == 1 then redis.call('EXPIRE', KEYS[1], 60) end
return count`
)

// newLimiter uploads the script once, so that a request sends only its hash.
func newLimiter(ctx context.Context, client *redis.Client) (echo.MiddlewareFunc, error) {
	sha, err := client.ScriptLoad(ctx, countScript).Result()
	if err != nil {
		return nil, err
	}
	return func(next echo.HandlerFunc) echo.HandlerFunc {
		return func(c *echo.Context) error {
			key := "quota:" + c.Request().Header.Get("X-Scanner")
			count, err := client.EvalSha(c.Request().Context(), sha, []string{key}).Int()
			if err != nil {
				c.Logger().Error("limiter failed", "error", err)
				return err
			}
			if count > requestsPerMinute {
				return c.NoContent(http.StatusTooManyRequests)
			}
			return next(c)
		}
	}, nil
}
