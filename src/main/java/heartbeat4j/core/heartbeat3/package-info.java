/**
 * Shares the groups of two nodes by sides, in the words of Heartbeat 3: in force only beside one,
 * or beside a release of ours that knows no other way.
 */
package heartbeat4j.core.heartbeat3;
