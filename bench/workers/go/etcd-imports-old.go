// The names that etcd.go uses, from the import paths of etcd 3.3.
package main

import (
	clientv3 "github.com/coreos/etcd/clientv3"
	"github.com/coreos/etcd/clientv3/concurrency"
)

type config = clientv3.Config

var newClient, newSession, withTTL, newMutex = clientv3.New, concurrency.NewSession, concurrency.WithTTL, concurrency.NewMutex
