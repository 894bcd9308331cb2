/** The inputs and outputs of one protocol step: events and actions. */
package heartbeat4j.protocol.model.step;
