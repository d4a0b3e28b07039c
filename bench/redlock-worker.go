// Redlock on go-redis, for scorecard.ts: the same lock as redlock-worker.py, in a program that starts at once.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

const release = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0"
const timeout = 250 * time.Millisecond

var stdin = bufio.NewReader(os.Stdin)

func say(words string) {
	fmt.Println(words)
	if _, err := stdin.ReadString('\n'); err != nil {
		os.Exit(0)
	}
}

func countYes(nodes []*redis.Client, request func(*redis.Client) bool) (count int) {
	answers := make(chan bool)
	for _, node := range nodes {
		go func() { answers <- request(node) }()
	}
	for range nodes {
		if <-answers {
			count++
		}
	}
	return count
}

func main() {
	var nodes []*redis.Client
	for _, url := range strings.Split(os.Getenv("REDIS_URLS"), ",") {
		options, err := redis.ParseURL(url)
		if err != nil {
			log.Fatal(err)
		}
		options.DialTimeout, options.ReadTimeout, options.MaxRetries, options.DialerRetries = timeout, timeout, -1, 1
		nodes = append(nodes, redis.NewClient(options))
	}
	millis, _ := strconv.Atoi(os.Getenv("LOCK_TTL_MS"))
	lease, ctx, key := time.Duration(millis)*time.Millisecond, context.Background(), os.Getenv("LOCK_KEY")
	for {
		say("try " + key)
		began := time.Now()
		token := fmt.Sprintf("%d-%d", os.Getpid(), began.UnixNano())
		votes := countYes(nodes, func(node *redis.Client) bool { return node.SetNX(ctx, key, token, lease).Val() })
		validity := (lease*99/100 - time.Since(began)).Milliseconds() - 2
		if votes > len(nodes)/2 && validity > 0 {
			say(fmt.Sprintf("enter %s token=%s validity=%d", key, token, validity))
		}
		countYes(nodes, func(node *redis.Client) bool { return node.Eval(ctx, release, []string{key}, token).Err() == nil })
	}
}
