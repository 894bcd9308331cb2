/** The event loop, and the engine that connects packets and effects to the core. */
package heartbeat4j.daemon.engine;
