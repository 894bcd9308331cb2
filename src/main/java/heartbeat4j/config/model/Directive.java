package heartbeat4j.config.model;

import static heartbeat4j.core.Invariants.check;

import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A directive of ha.cf, with its syntax and default.
 *
 * @param wholeLine its arguments are the words of the line, separated by white space alone;
 *     otherwise it has a list of values, separated by white space and commas
 * @param grammar what follows it; capitals are placeholders
 * @param initial the value recorded when it does not occur
 * @param recorded its last value is shown by {@code cl_status hbparameter} and to scripts
 * @param effect what it does in heartbeat4j
 * @param help a one-line description
 */
public record Directive(
        String name,
        boolean wholeLine,
        String grammar,
        Optional<String> initial,
        boolean recorded,
        Effect effect,
        String help) {
    /** Whether a directive does anything. */
    public enum Effect {
        WORKS,
        /** Read, checked and recorded, so that old files keep working. */
        NONE,
        /** Parsed and recorded, but not implemented in this version; a warning says so. */
        LATER,
        /** A heartbeat4j extension; Heartbeat rejects a file that contains it. */
        OWN
    }

    /** Name, kind (list or line; a star: recorded), effect, default, grammar, help. */
    private static final String TABLE =
            """
            cluster                 list* works linux-ha | NAME | descriptive cluster name
            hopfudge                list* works 1 | 0..255 | hop limit minus the node count
            keepalive               list* works 1000ms | TIME | heartbeat interval
            deadtime                list* works 30000ms | TIME | silence after which a node is dead
            deadping                list* works - | TIME | deadtime for ping nodes
            initdead                list* works - | TIME | deadtime during startup
            warntime                list* works - | TIME | silence after which a warning is logged
            watchdog                list* works - | DEVICE | resets the host if the daemon hangs
            baud                    list* works 19200 | SPEED | speed of serial links
            udpport                 list* works - | PORT | port of later bcast, ucast, ucast6
            logfacility             list* works - | FACILITY | syslog facility, or none
            logfile                 list* works - | FILE | log without debug messages
            debugfile               list* works - | FILE | log with debug messages
            nice_failback           list  works - | on, off | obsolete: use auto_failback
            auto_failback           list* works legacy | on, off, legacy, after 60s | failback
            rtprio                  list* works - | 1..99 | realtime priority
            hbgenmethod             list* works file | file, time | source of the generation number
            realtime                list* works true | BOOLEAN | run with realtime priority
            debug                   list* works 0 | 0..255 | debug level
            msgfmt                  list* works classic | classic, netstring | packet format
            use_logd                list* none - | BOOLEAN | log through a logging daemon
            conn_logd_time          list* none 60 | TIME | logd reconnection interval
            log_badpack             list* works true | BOOLEAN | log invalid packets
            syslogmsgfmt            list* none true | BOOLEAN | syslog format in log files
            coredumps               list* none true | BOOLEAN | write a core dump on a crash
            coreroot                list* none - | DIRECTORY | directory for core dumps
            use_apphbd              list* none - | BOOLEAN | report to the application watchdog
            crm                     list* none - | off | Pacemaker mode; must be off
            pacemaker               list* none false | off | Pacemaker mode; must be off
            crm_daemon_dir          list* none - | DIRECTORY | Pacemaker's program directory
            crmd_spawns_pengine     list* none - | BOOLEAN | Pacemaker setting
            autojoin                list* works none | none | automatic joining is not supported
            uuidfrom                list* works file | file, nodename | source of the node's UUID
            compression             list* works zlib | zlib, bz2 | compression of large messages
            compression_threshold   list* works 2 | KILOBYTES | smallest message to compress
            traditional_compression list* none no | BOOLEAN | compress whole messages
            max_rexmit_delay        list* works 250 | MILLISECONDS | retransmit request delay
            record_config_changes   list* none on | BOOLEAN | Pacemaker setting
            record_pengine_inputs   list* none on | BOOLEAN | Pacemaker setting
            enable_config_writes    list* none on | BOOLEAN | Pacemaker setting
            memreserve              list* none 6500 | KILOBYTES | memory to reserve
            quorum_server           list* none - | HOST | quorum server for CCM
            script_timeout          list* own - | TIME | timeout of resource start and stop
            resource_timeout        line  own - | NAME [start=TIME] [stop=TIME] | timeout override
            address_lease           list* own - | auto, off, SECONDS | virtual IP lifetime
            address_probe           list* own - | TIME, off | duration of the conflict probe
            address_conflict        list* own - | refuse, take | response to an IP conflict
            announce_refresh        list* own - | TIME, off | gratuitous ARP interval
            dual_stack              list* own - | all, any | IP families that a group requires
            groups_move             list* own -    | together, alone | failover per node or group
            flap_damping            line  own - | off, MOVES TIME | defers moves of flapping groups
            tiebreaker              line  own - | ping ADDRESS ... | arbitrates between two nodes
            monitor                 line  own - | GROUP [interval=5s] ... | resource health check
            track_script            line  own - | NAME [interval=2s] ... COMMAND | script check
            track_interface         line  own - | INTERFACE ..., off | interface health check
            track_process           line  own - | PROGRAM [quorum=1] ... | process health check
            track_file              line  own - | FILE ... | file health check
            notify                  line  own - | [group=NAME] ... COMMAND | runs on role changes
            notify_master           line  own - | same as notify | runs on entering MASTER
            notify_backup           line  own - | same as notify | runs on entering BACKUP
            notify_fault            line  own - | same as notify | runs on entering FAULT
            notify_stop             line  own - | same as notify | runs on entering STOP
            preempt_delay           line  own - | TIME | delay before failback
            metrics                 list* own - | ADDRESS:PORT, off | HTTP listener for monitoring
            quorum                  list* own - | on, off | require a majority of 3 or more nodes
            witness                 list  own - | NAME ... | members that only vote
            node                    list  works - | NAME ... | cluster members
            env                     list  works - | NAME=VALUE ... | sets HA_NAME for all scripts
            respawn                 line  works - | USER COMMAND | keep a program running
            failfast                line  works - | USER COMMAND | respawn, but reboot on failure
            apiauth                 line  works - | CLIENT [uid=A,B] [gid=C,D] | client API access
            fence_delay             list* own - | TIME | head start in a pair's fence race
            self_fence              list* own - | watchdog, off | watchdog reset on quorum loss
            on_stop_failure         list* own - | reboot, fence-me, block | stop failure policy
            stonith                 line  works - | TYPE FILE | cluster-glue fencing device
            stonith_host            line  works - | HOST TYPE PARAMETERS | inline stonith device
            fence_command           line  own - | [timeout=60s] PATH | custom fencing script
            fence_agent             line  own - | [timeout=60s] NODE AGENT OPTION ... | fence agent
            bcast                   list  works - | INTERFACE ... | UDP broadcast link
            udp                     list  works - | INTERFACE ... | obsolete alias of bcast
            ucast                   line  works - | INTERFACE PEER | UDP unicast link
            mcast                   line  works - | INTERFACE GROUP PORT TTL LOOP | multicast link
            ucast6                  line  works - | INTERFACE ADDRESS | IPv6 unicast link
            mcast6                  line  works - | INTERFACE GROUP PORT HOPS LOOP | IPv6 multicast
            serial                  list  works - | DEVICE ... | heartbeats over a serial cable
            ping                    list  works - | HOST ... | ping nodes that test connectivity
            ping_group              line  works - | NAME HOST ... | ping node of several hosts
            ping6                   list  works - | ADDRESS ... | IPv6 ping nodes
            """;

    private static final Map<String, Directive> ALL = new LinkedHashMap<>();

    static {
        TABLE.lines().map(Directive::row).forEach(d -> ALL.put(d.name(), d));
    }

    public Directive {
        check(!name.isEmpty() && !grammar.isEmpty() && !help.isEmpty(), "directive %s", name);
    }

    /** In the order in which Heartbeat prints them; extensions precede the media. */
    public static List<Directive> all() {
        return List.copyOf(ALL.values());
    }

    public static Optional<Directive> named(String name) {
        return Optional.ofNullable(ALL.get(name));
    }

    public static Collection<String> names() {
        return ALL.keySet();
    }

    private static Directive row(String row) {
        List<String> cells = Arrays.stream(row.split("\\|")).map(String::strip).toList();
        List<String> head = ConfigText.words(cells.getFirst());
        check(cells.size() == 3 && head.size() == 4, "row \"%s\"", row);
        return new Directive(
                head.get(0),
                head.get(1).startsWith("line"),
                cells.get(1),
                Optional.of(head.get(3)).filter(value -> !value.equals("-")),
                head.get(1).endsWith("*"),
                Effect.valueOf(head.get(2).toUpperCase(Locale.ROOT)),
                cells.get(2));
    }
}
