package lines

import (
	"context"
	"net"
	"sync"
)

// Connections opens a member's connections to the broker and can close all of them, to simulate a crash.
type Connections struct {
	mutex sync.Mutex
	open  []net.Conn
	isCut bool
}

// Dial has the signature of net.Dial.
func (c *Connections) Dial(network, address string) (net.Conn, error) {
	return c.DialContext(context.Background(), network, address)
}

// DialContext has the signature of net.Dialer.DialContext.
func (c *Connections) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	connection, err := (&net.Dialer{}).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.isCut {
		connection.Close()
		return nil, net.ErrClosed
	}
	c.open = append(c.open, connection)
	return connection, nil
}

// Cut closes all connections and refuses new ones.
func (c *Connections) Cut() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.isCut = true
	for _, connection := range c.open {
		connection.Close()
	}
}
