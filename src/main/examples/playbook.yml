# Sets up a cluster on Debian: a virtual IP, nginx and a replicated PostgreSQL database.
#
# Beforehand, install heartbeat4j on all hosts, open the firewall (UDP 694, TCP 5432), and let root
# on the first data node log in to the other hosts with ssh. In the inventory, name each host as its
# "uname -n" does, and put it into one of two groups:
#
#   [data]
#   alice
#   bob
#   [witnesses]
#   carol

- name: Prepare the data nodes
  hosts: data
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Install the services
      ansible.builtin.apt:
        name: [nginx, postgresql]

    - name: Find out whether heartbeat has ever run here
      ansible.builtin.stat:
        path: /var/lib/heartbeat/config/loaded/ha.cf
      register: loaded

    # Once there is a cluster, only the cluster starts and stops its services.
    - name: Leave nginx to the cluster
      ansible.builtin.systemd:
        name: nginx
        enabled: false
        state: "{{ omit if loaded.stat.exists else 'stopped' }}"

# The commands reach the other hosts themselves, so all edits are made on one node.
- name: Configure the cluster
  hosts: data[0]
  become: true
  gather_facts: false
  vars:
    virtual_ip: 198.51.100.100
    postgresql_version: 15
    max_connections: 200
  tasks:
    - name: Create the cluster
      ansible.builtin.command: >-
        ha init {{ groups.data | join(' ') }}
        {% for host in groups.witnesses | default([]) %}--witness {{ host }} {% endfor %}
        --vip {{ virtual_ip }} --resource nginx --yes
      register: result
      changed_when: "'Nothing to do:' not in result.stdout"

    - name: Let the monitor of nginx request a page
      ansible.builtin.lineinfile:
        path: /etc/ha.d/ha.cf
        regexp: '^monitor nginx\b'
        line: monitor nginx url=http://localhost/

    # This is no handler, so that the next run completes an interrupted one.
    - name: Load the cluster's files on all nodes
      ansible.builtin.command: ha apply --json --yes
      register: result
      changed_when: (result.stdout | from_json).changed

    - name: Replicate the database
      ansible.builtin.command: ha replica init postgresql::{{ postgresql_version }}/main --json --yes
      register: result
      changed_when: (result.stdout | from_json).changed

    - name: Write the settings of PostgreSQL
      ansible.builtin.copy:
        dest: /etc/postgresql/{{ postgresql_version }}/main/conf.d/tuning.conf
        content: |
          max_connections = {{ max_connections }}
        owner: postgres
        group: postgres
        mode: "0644"

    # A restart disconnects the clients. To choose its time, omit --restart, and read restartPending.
    - name: Load the settings on all data nodes, and restart the servers that need it
      ansible.builtin.command: ha replica apply --restart --json --yes
      register: result
      changed_when: (result.stdout | from_json).changed
