package ottla

import "context"

// In [Broker.Cut], these stand for the active controller, and for the store that several controllers share.
const (
	Controller = -1
	Store      = -2
)

// ClusterBroker is one broker of a cluster that was started [WithBrokers].
type ClusterBroker struct {
	NodeID  int    `json:"nodeId"`
	Address string `json:"address"`
	// State is "running", "paused" or "stopped".
	State string `json:"state"`
}

// Brokers lists the brokers of a cluster.
func (b *Broker) Brokers(ctx context.Context) ([]ClusterBroker, error) {
	var result struct {
		Brokers []ClusterBroker `json:"brokers"`
	}
	err := b.call(ctx, "brokers", object{}, &result)
	return result.Brokers, err
}

// Leader waits until a partition has a running leader.
func (b *Broker) Leader(ctx context.Context, topic string, partition int, options ...WaitOption) (leader ClusterBroker, err error) {
	err = b.call(ctx, "leader", object{"topic": topic, "partition": partition}.with(options), &leader)
	return leader, err
}

// WaitForReplicas waits until all replicas of a topic are in sync; with "", those of all topics.
func (b *Broker) WaitForReplicas(ctx context.Context, topic string, options ...WaitOption) error {
	return b.call(ctx, "waitForReplicas", object{}.set("topic", topic).with(options), nil)
}

// KillBroker ends a broker at once, like kill -9.
func (b *Broker) KillBroker(ctx context.Context, nodeID int) error {
	return b.call(ctx, "broker/kill", object{"nodeId": nodeID}, nil)
}

// StopBroker stops a broker after others have taken over its partitions.
func (b *Broker) StopBroker(ctx context.Context, nodeID int) error {
	return b.call(ctx, "broker/stop", object{"nodeId": nodeID}, nil)
}

// RestartBroker starts a broker with its data, and stops it first if it runs.
func (b *Broker) RestartBroker(ctx context.Context, nodeID int) error {
	return b.call(ctx, "broker/restart", object{"nodeId": nodeID}, nil)
}

// PauseBroker suspends a broker with open connections, like kill -STOP.
func (b *Broker) PauseBroker(ctx context.Context, nodeID int) error {
	return b.call(ctx, "broker/pause", object{"nodeId": nodeID}, nil)
}

// ResumeBroker lets a paused broker continue.
func (b *Broker) ResumeBroker(ctx context.Context, nodeID int) error {
	return b.call(ctx, "broker/resume", object{"nodeId": nodeID}, nil)
}

// ClusterController is one controller of a cluster.
type ClusterController struct {
	NodeID int `json:"nodeId"`
	// State is "running", "paused" or "stopped".
	State    string `json:"state"`
	IsActive bool   `json:"isActive"`
}

// Controllers lists the controllers of a cluster.
func (b *Broker) Controllers(ctx context.Context) ([]ClusterController, error) {
	var result struct {
		Controllers []ClusterController `json:"controllers"`
	}
	err := b.call(ctx, "controllers", object{}, &result)
	return result.Controllers, err
}

// ActiveController waits until a controller leads; by default, for 15 seconds.
func (b *Broker) ActiveController(ctx context.Context, options ...WaitOption) (active ClusterController, err error) {
	err = b.call(ctx, "activeController", object{}.with(options), &active)
	return active, err
}

// KillController ends a controller at once, like kill -9.
func (b *Broker) KillController(ctx context.Context, nodeID int) error {
	return b.call(ctx, "controller/kill", object{"nodeId": nodeID}, nil)
}

// StopController stops a controller, and lets another one take over.
func (b *Broker) StopController(ctx context.Context, nodeID int) error {
	return b.call(ctx, "controller/stop", object{"nodeId": nodeID}, nil)
}

// RestartController starts a controller with its data, and stops it first if it runs.
func (b *Broker) RestartController(ctx context.Context, nodeID int) error {
	return b.call(ctx, "controller/restart", object{"nodeId": nodeID}, nil)
}

// PauseController suspends a controller with open connections, like kill -STOP.
func (b *Broker) PauseController(ctx context.Context, nodeID int) error {
	return b.call(ctx, "controller/pause", object{"nodeId": nodeID}, nil)
}

// ResumeController lets a paused controller continue.
func (b *Broker) ResumeController(ctx context.Context, nodeID int) error {
	return b.call(ctx, "controller/resume", object{"nodeId": nodeID}, nil)
}

// Cut stops the traffic between nodes and from; without from, all other nodes. Clients still reach every broker.
func (b *Broker) Cut(ctx context.Context, nodes []int, from ...int) error {
	return b.call(ctx, "cut", object{}.set("nodes", side(nodes)).set("from", side(from)), nil)
}

func side(nodeIDs []int) (nodes []any) {
	for _, nodeID := range nodeIDs {
		switch nodeID {
		case Controller:
			nodes = append(nodes, "controller")
		case Store:
			nodes = append(nodes, "store")
		default:
			nodes = append(nodes, nodeID)
		}
	}
	return nodes
}

// Heal ends all cuts.
func (b *Broker) Heal(ctx context.Context) error { return b.call(ctx, "heal", object{}, nil) }
