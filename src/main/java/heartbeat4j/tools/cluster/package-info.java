/**
 * The commands that create a cluster and change it on all nodes: {@code ha init}, {@code ha apply},
 * {@code ha node} and {@code ha key}.
 *
 * <p>{@code Coordinator} holds their sessions and locks, {@code Rollout} validates, copies and
 * reloads the files, and {@code ChangeRecorder} records that for an undo.
 */
package heartbeat4j.tools.cluster;
