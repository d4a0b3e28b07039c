// The names that etcd.go uses, from the import paths of etcd 3.5 and later.
package main

import (
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

type config = clientv3.Config

var newClient, newSession, withTTL, newMutex = clientv3.New, concurrency.NewSession, concurrency.WithTTL, concurrency.NewMutex
