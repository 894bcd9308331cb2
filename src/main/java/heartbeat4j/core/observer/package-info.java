/** Listens to a cluster without taking part, and tells where the rule book would differ. */
package heartbeat4j.core.observer;
