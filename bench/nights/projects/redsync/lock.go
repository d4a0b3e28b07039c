package billing

import "github.com/go-redsync/redsync/v4"

// WithLock does the work while it holds the lock of this name.
func WithLock(locks *redsync.Redsync, name string, work func()) error {
	mutex := locks.NewMutex(name)
	if err := mutex.Lock(); err != nil {
		return err
	}
	defer mutex.Unlock()
	work()
	return nil
}
