"""The mutants: bugs that are put back on purpose, and the checks that must find them (README.md)."""

def _skip(statement):
    """An edit: the statement that begins with this text is left out."""
    return (statement, "if (!BUG) " + statement)

def _before(text, statement):
    """An edit: `statement` runs before the statement that begins with `text`."""
    return (text, "if (BUG) { %s } %s" % (statement, text))

def _swap(expression, wrong):
    """An edit: the expression is replaced by another."""
    return (expression, "(BUG ? (%s) : (%s))" % (wrong, expression))

_ACCEPTOR = "actors/core/acceptor.cc"
_CANDIDACY = "actors/core/candidacy.cc"
_DEDUPLICATOR = "actors/programs/sessions/deduplicator.cc"
_ENTITY_WRITE = "actors/entities/replica/entity_write.cc"
_FOUNDING = "actors/core/founding.cc"
_LEADERSHIP = "actors/core/leadership.cc"
_LEASE_RULES = "actors/core/lease_rules.cc"
_MEMBERSHIP_FILE = "actors/core/membership.cc"
_PLANNER = "actors/hosts/placement/planner.cc"
_RETRY_RULES = "actors/programs/sessions/retry_rules.cc"
_SHARD_STORE = "actors/entities/replica/shard_store.cc"
_SEGMENT = "storage/durable/segment.cc"
_SESSION_TABLE = "actors/programs/sessions/session_table.cc"
_SLEEP = "actors/core/sleep.cc"
_TIMEKEEPER = "actors/core/timekeeper.cc"
_VOTE_FILE = "storage/durable/vote_file.cc"

_ELECTIONS = [
    dict(
        name = "grant_without_saving_the_vote",
        why = "A vote must be on the disk before it is given (thesis 3.8).",
        file = "actors/protocol/server/elections.cc",
        edits = [_before("save_vote_then(m.wanted,", "promise.deliver(reply); return;")],
        checks = {"simulation": "--first=1"},
        is_quick = True,
    ),
    dict(
        name = "vote_for_a_shorter_log",
        why = "The new leader may lack a committed entry (thesis 3.6.1).",
        file = _ACCEPTOR,
        edits = [_skip("return refuse(reason::log_behind);")],
        checks = {"explore": "all/small_bounds_test.no_state_breaks_a_rule/standard"},
        is_quick = True,
    ),
    dict(
        name = "vote_for_less_than_was_acknowledged",
        why = "An acknowledgement binds a node even if corruption took the entry.",
        file = _ACCEPTOR,
        edits = [(
            "request.last < acknowledged()",
            "request.last < (BUG ? state_.log.last() : acknowledged())",
        )],
        checks = {
            "explore": "all/small_bounds_test.no_state_breaks_a_rule/corruption",
            "scenes": "bytes/damage_test.who_lost_an_entry_helps_nobody_to_lead_without_it/0",
        },
        is_quick = True,
    ),
    dict(
        name = "count_the_vote_of_a_wiped_node",
        why = "A node that lost its disk has forgotten what it promised.",
        file = _CANDIDACY,
        edits = [_swap("members_.admits(reply.from, reply.incarnation, reply.last)", "true")],
        checks = {"core": "candidacy_test.who_is_known_with_another_disk_has_no_voice"},
        is_quick = True,
    ),
    dict(
        name = "vote_twice_in_a_term",
        why = "Two candidates can win the same term.",
        file = _ACCEPTOR,
        edits = [_skip("return refuse(reason::lower_vote);")],
        checks = {"core": "acceptor_test.after_a_restart_no_rival_gets_the_same_vote_again"},
    ),
    dict(
        name = "vote_while_the_leader_is_alive",
        why = "A removed node can depose the leader, whose lease is then false (thesis 4.2.3).",
        file = _ACCEPTOR,
        edits = [_skip("return refuse(reason::leader_alive);")],
        checks = {"core": "acceptor_test.while_the_leader_is_alive_no_vote_is_granted"},
    ),
    dict(
        name = "let_any_transfer_pass_the_lease",
        why = "A late request of an old transfer breaks the lease of a newer leader.",
        file = _ACCEPTOR,
        edits = [_swap("request.handed_by != leased_to_", "request.handed_by == vote{}")],
        checks = {"core": "acceptor_test.a_transfer_passes_no_other_leaders_lease"},
    ),
    dict(
        name = "vote_while_leading",
        why = "The logs are compared without the entries that this node wrote as leader.",
        file = _ACCEPTOR,
        edits = [_skip("return refuse(reason::leading);")],
        checks = {"core": "acceptor_test.a_leader_grants_nothing_while_it_leads"},
    ),
    dict(
        name = "count_a_grant_of_an_earlier_candidacy",
        why = "The voter has promised nothing for this term.",
        file = _CANDIDACY,
        edits = [_swap("reply.candidacy != number_", "false")],
        checks = {"core": "candidacy_test.each_voter_counts_once_and_in_its_own_round_only"},
    ),
    dict(
        name = "elect_by_the_write_quorum",
        why = "Two write quorums need not meet, so the leader may lack a committed entry.",
        file = _CANDIDACY,
        edits = [_swap("quorum_kind::read", "quorum_kind::write")],
        checks = {"core": "candidacy_test.an_election_needs_the_read_quorum"},
    ),
    dict(
        name = "ignore_the_greater_vote_in_a_refusal",
        why = "The candidate asks for a term that it cannot get, again and again.",
        file = _CANDIDACY,
        edits = [_skip("seen_ = reply.saved;")],
        checks = {"core": "candidacy_test.a_greater_promise_ends_the_hope_and_the_next_candidacy_exceeds_it"},
    ),
    dict(
        name = "ignore_heartbeats",
        why = "Followers campaign against a healthy leader.",
        file = _ACCEPTOR,
        edits = [_skip("hear_of_leader(now);\n  cluster_committed_")],
        checks = {"core": "append_test.every_append_of_the_leader_renews_its_lease"},
    ),
]

_REPLICATION = [
    dict(
        name = "commit_by_counting_an_older_term",
        why = "Such an entry can still be overwritten (thesis 3.6.2, figure 8 of the paper).",
        file = _LEADERSHIP,
        edits = [
            _swap("held < first_own_", "false"),
            # The leader's own assertion as well, so that the harm is done.
            _skip("check_commit("),
        ],
        checks = {
            "explore": "all/small_bounds_test.no_state_breaks_a_rule/figure_8",
            "scenes": "elections_test.what_an_older_leader_wrote_is_not_committed_by_counting",
        },
        is_quick = True,
    ),
    dict(
        name = "acknowledge_before_the_flush",
        why = "What is acknowledged must be on the disk (thesis 3.8, 10.2.1).",
        file = "actors/protocol/log/log_store.cc",
        edits = [(
            "std::move(reply)});",
            "std::move(reply)}); if (BUG) { unsynced_.waiting.back().answer(self_->context(), storage_->tail().last); unsynced_.waiting.pop_back(); }",
        )],
        checks = {"simulation": "--first=1"},
        is_quick = True,
    ),
    dict(
        name = "trust_the_leaders_clock",
        why = "One wrong clock makes keys expire early; a quorum must decide the time.",
        file = _LEADERSHIP,
        edits = [
            _swap("least <= own.value", "least <= most"),
            _swap("own.value <= most", "true"),
        ],
        checks = {
            "core": "leadership_test.a_clock_whose_answer_took_long_may_show_what_the_own_one_shows",
            "scenes": "time_test.one_wrong_clock_changes_nothing_whoever_leads",
        },
        is_quick = True,
    ),
    dict(
        name = "count_the_disk_of_a_wiped_node",
        why = "A node that lost its disk has forgotten what it acknowledged.",
        file = "actors/protocol/leader/replicator.cc",
        edits = [
            _before("return reply.verdict == core::verdict::replaced ||", "return false;"),
            _before("request.sleep = activity_", "request.incarnation = 0;"),
        ],
        checks = {"scenes": "members_test.a_wiped_node_is_neither_counted_nor_heard"},
        is_quick = True,
    ),
    dict(
        name = "follow_a_deposed_leader",
        why = "It can overwrite what its successor has committed.",
        file = _ACCEPTOR,
        edits = [(
            "now)) {\n    TROUPE_EVENT(debug) << \"rejected",
            "now); why && !BUG) {\n    TROUPE_EVENT(debug) << \"rejected",
        )],
        checks = {"core": "append_test.the_leader_of_an_older_vote_is_told_the_promise"},
    ),
    dict(
        name = "append_before_saving_the_leaders_vote",
        why = "The node goes on to accept the entries of an older leader.",
        file = _ACCEPTOR,
        edits = [(
            "}\n  const auto needed =",
            "}\n  const auto needed = BUG ? state_.saved :",
        )],
        checks = {"core": "append_test.the_vote_of_a_new_leader_is_saved_before_its_entries"},
    ),
    dict(
        name = "match_the_previous_entry_by_index_alone",
        why = "Entries are appended to a log that has diverged (thesis 3.5).",
        file = _ACCEPTOR,
        edits = [_swap(
            "state_.log.contains(request.previous)",
            "request.previous.index <= state_.log.last_index()",
        )],
        checks = {"core": "append_test.a_previous_entry_beyond_the_log_is_a_conflict_at_its_end"},
    ),
    dict(
        name = "truncate_for_a_repeated_request",
        why = "A late duplicate deletes acknowledged entries.",
        file = _ACCEPTOR,
        edits = [("if (!have)", "if (BUG || !have)")],
        checks = {"core": "append_test.an_old_request_that_comes_again_deletes_nothing"},
    ),
    dict(
        name = "commit_an_unverified_tail",
        why = "The follower applies entries that the leader will overwrite.",
        file = _ACCEPTOR,
        edits = [_swap("std::min(request.committed, verified.index)", "request.committed")],
        checks = {"core": "append_test.committed_is_no_more_than_what_the_request_verified"},
    ),
    dict(
        name = "acknowledge_the_whole_log",
        why = "Entries beyond the request may differ from the leader's.",
        file = _ACCEPTOR,
        edits = [("reply.durable = verified;", "reply.durable = BUG ? state_.log.last() : verified;")],
        checks = {"core": "append_test.only_what_the_request_verified_is_acknowledged"},
    ),
    dict(
        name = "acknowledge_a_duplicate_at_once",
        why = "The first copy may not be on the disk yet.",
        file = _ACCEPTOR,
        edits = [("wait_for_flush = true;", "wait_for_flush = !BUG || !decision.batches.empty();")],
        checks = {
            "core": "append_test.an_old_request_that_comes_again_deletes_nothing",
            "explore": "all/small_bounds_test.no_state_breaks_a_rule/late_flush",
        },
        is_quick = True,
    ),
    dict(
        name = "count_the_leader_before_its_flush",
        why = "A committed entry is on fewer disks than a quorum (thesis 10.2.1).",
        file = _LEADERSHIP,
        edits = [_before(
            "return durable(id).index.value;",
            "if (id == elected_.leader.node) return last_.last.index.value;",
        )],
        checks = {"core": "leadership_test.the_leader_counts_itself_only_when_its_own_disk_has_it"},
    ),
    dict(
        name = "count_the_flush_of_an_overwritten_entry",
        why = "The disk has another entry at that index.",
        file = _LEADERSHIP,
        edits = [_swap("durable.leader == elected_.leader", "true")],
        checks = {"core": "leadership_test.a_flush_of_an_overwritten_entry_does_not_count"},
    ),
    dict(
        name = "count_entries_that_a_follower_lost",
        why = "A committed entry is on fewer disks than a quorum.",
        file = _LEADERSHIP,
        edits = [_skip("it->second.durable = {};")],
        checks = {"core": "leadership_test.a_follower_that_lost_entries_is_heard_all_the_same"},
    ),
]

_MEMBERSHIP = [
    dict(
        name = "leave_the_joint_membership_early",
        why = "The new quorum decides alone only when the joint membership is committed (thesis 4.3).",
        file = _LEADERSHIP,
        edits = [_swap("coherent(chain)", "true")],
        checks = {
            "core": "leadership_test.a_joint_membership_may_be_taken_back_at_once_but_finished_only_when_committed",
            "explore": "all/small_bounds_test.no_state_breaks_a_rule/joint_failover",
        },
        is_quick = True,
    ),
    dict(
        name = "change_members_before_an_own_entry",
        why = "An uncommitted change of an earlier leader may still win (raft-dev, 2015).",
        file = _LEADERSHIP,
        edits = [
            _swap(
                "committed_ >= first_own_ && members_committed()",
                "members_committed() || committed_ < first_own_",
            ),
            _skip("if (committed_ < first_own_) return false;"),
        ],
        checks = {"simulation": "--first=1"},
        is_quick = True,
    ),
    dict(
        name = "count_an_acknowledgement_of_an_old_session",
        why = "A node that was removed and added again may have lost those entries.",
        file = "actors/protocol/leader/followers.cc",
        edits = [_swap("it->second.session == session", "true")],
        checks = {"scenes": "members_rescue_test.an_acknowledgement_from_before_a_removal_does_not_count_after_it"},
        is_quick = True,
    ),
    dict(
        name = "vote_before_the_cluster_knows_the_disk",
        why = "A wiped node gets log entries from the time when it was a voter.",
        file = _ACCEPTOR,
        edits = [_before("return state_.joined &&", "return false;")],
        checks = {"scenes": "members_rescue_test.wiped_nodes_that_read_of_their_past_do_not_elect_each_other"},
        is_quick = True,
    ),
    dict(
        name = "begin_a_cluster_that_is_there",
        why = "A wiped member gets the first membership once more.",
        file = _FOUNDING,
        edits = [_before("if (older_)", "return state::begins;")],
        checks = {"scenes": "members_rescue_test.a_voter_that_lost_its_disk_does_not_begin_the_cluster_again"},
        is_quick = True,
    ),
    dict(
        name = "begin_a_cluster_before_all_have_answered",
        why = "The silent voter may have entries that this node wrote and forgot.",
        file = _FOUNDING,
        edits = [_swap("missing_.empty()", "missing_.size() <= 1")],
        checks = {"scenes": "members_rescue_test.a_voter_that_lost_its_disk_does_not_count_itself_as_one_that_had_none"},
        is_quick = True,
    ),
    dict(
        name = "keep_the_grant_of_who_has_nothing",
        why = "A grant that the wiped voter has forgotten may still arrive.",
        file = _CANDIDACY,
        edits = [_skip("let_go_.insert(voter);")],
        checks = {"scenes": "founding_test.a_grant_of_a_voter_that_lost_its_disk_does_not_arrive_after_it_began_again"},
        is_quick = True,
    ),
    dict(
        name = "begin_a_cluster_beside_its_first_leader",
        why = "A leader reports the log that it had at its election, which may look empty.",
        file = _FOUNDING,
        edits = [_swap("reply.led", "false")],
        checks = {"core": "founding_test.who_hears_of_a_leader_waits_whatever_is_told_of_the_log"},
    ),
    dict(
        name = "report_a_candidate_as_a_leader",
        why = "Empty nodes wait for a leader that does not exist.",
        file = _ACCEPTOR,
        edits = [_swap("leased_to_.committed", "true")],
        checks = {"scenes": "founding_test.a_voter_that_restarts_after_a_grant_does_not_stop_the_bootstrap"},
    ),
    dict(
        name = "elect_by_the_new_voters_alone",
        why = "The old voters can elect a second leader (thesis 4.3).",
        file = _MEMBERSHIP_FILE,
        edits = [_before(
            "return !configs_.empty() &&",
            "return !empty() && configs_.back().satisfied(kind, present);",
        )],
        checks = {"core": "candidacy_test.in_a_joint_membership_a_majority_of_each_side_is_needed"},
    ),
    dict(
        name = "commit_by_the_new_voters_alone",
        why = "The old voters can elect a leader that lacks the entry.",
        file = _MEMBERSHIP_FILE,
        edits = [_before("return least;", "return configs_.back().held_by(kind, value);")],
        checks = {"core": "leadership_test.in_a_joint_membership_a_majority_of_each_side_commits"},
    ),
    dict(
        name = "commit_by_the_old_voters_alone",
        why = "The new voters can elect a leader that lacks the entry.",
        file = _MEMBERSHIP_FILE,
        edits = [_before("uint64_t least =", "return configs_.front().held_by(kind, value);")],
        checks = {"core": "membership_test.held_by_is_the_greatest_value_that_satisfies"},
    ),
    dict(
        name = "vote_for_a_wiped_candidate",
        why = "It counts its own vote, although it has forgotten its promises.",
        file = _ACCEPTOR,
        edits = [_skip("return refuse(reason::candidate_replaced);")],
        checks = {"core": "acceptor_test.who_is_known_with_another_disk_is_refused_unless_its_log_is_ahead"},
    ),
]

_READS = [
    dict(
        name = "read_by_a_void_lease",
        why = "A successor that was asked to campaign may have been elected.",
        file = _LEASE_RULES,
        edits = [_swap("!is_void_", "true")],
        checks = {"core": "lease_rules_test.no_read_relies_on_the_lease_once_a_successor_was_asked"},
    ),
    dict(
        name = "read_by_a_lease_from_before_a_pause",
        why = "The lease may have ended while the steady clock stood still.",
        file = _LEASE_RULES,
        edits = [_swap("of_.quorum_heard(now) >= resumed", "true")],
        checks = {"core": "lease_rules_test.a_read_needs_a_quorum_that_has_answered_since_the_clock_stood_still"},
    ),
    dict(
        name = "show_a_lease_within_the_earlier_one",
        why = "Two programs believe that their node alone leads.",
        file = _LEASE_RULES,
        edits = [_swap("!was_alone", "false")],
        checks = {"core": "lease_rules_test.it_is_shown_from_the_end_of_the_earlier_one_once_the_first_entry_is_applied"},
    ),
    dict(
        name = "show_a_lease_before_the_first_entry_is_applied",
        why = "The program's state lacks writes of earlier leaders.",
        file = _LEASE_RULES,
        edits = [_swap("upto < of_.first_own()", "false")],
        checks = {"core": "lease_rules_test.it_is_shown_from_the_end_of_the_earlier_one_once_the_first_entry_is_applied"},
    ),
    dict(
        name = "show_a_lease_from_before_a_pause",
        why = "Another node may have been elected during the pause.",
        file = _LEASE_RULES,
        edits = [_swap("of_.quorum_heard(now) < resumed", "false")],
        checks = {"core": "lease_rules_test.it_is_shown_from_the_end_of_the_earlier_one_once_the_first_entry_is_applied"},
    ),
    dict(
        name = "trust_the_lease_during_a_transfer",
        why = "The successor may be elected within the lease.",
        file = "actors/protocol/leader/handover.cc",
        edits = [_skip("leader_.void_lease();")],
        checks = {"scenes": "handover_test.a_lease_is_void_from_the_moment_that_a_transfer_asks_for_a_successor"},
        is_quick = True,
    ),
    dict(
        name = "share_a_lease_without_its_end",
        why = "A thread would read at a leader that another has replaced.",
        file = "actors/protocol/leader/reads.cc",
        edits = [_swap("lease_.reads_until(at, clock_.resumed())", "instant::max()")],
        checks = {"simulation": "--first=1"},
    ),
    dict(
        name = "lease_from_the_answer",
        why = "The lease counts from when the request was sent (thesis 6.4.1).",
        file = "actors/protocol/leader/replicator.cc",
        edits = [("durable, sent,", "durable, BUG ? std::max(sent, now()) : sent,")],
        checks = {"scenes": "reads_test.a_lease_counts_from_when_the_request_was_sent"},
        is_quick = True,
    ),
    dict(
        name = "forget_the_lease_at_a_restart",
        why = "The node votes for another while the leader still relies on it.",
        file = _ACCEPTOR,
        edits = [_before("heard_ = false;", "leased_until_ = now;")],
        checks = {"explore": "all/small_bounds_test.no_state_breaks_a_rule/transfer"},
        is_quick = True,
    ),
    dict(
        name = "keep_the_lease_only_of_a_committed_vote",
        why = "A late vote request of the leader may have replaced that vote on the disk.",
        file = _ACCEPTOR,
        edits = [("if (state_.saved.leader.node)", "if (BUG ? state_.saved.committed : !!state_.saved.leader.node)")],
        checks = {
            "core": "acceptor_test.a_restart_after_a_grant_to_the_leader_does_not_end_its_lease",
            "explore": "all/small_bounds_test.no_state_breaks_a_rule/transfer_advanced",
            "scenes": "reads_test.a_lease_outlasts_a_late_vote_request_of_the_leader_and_a_restart",
        },
    ),
    dict(
        name = "campaign_on_after_a_snapshot_request",
        why = "The node is elected with its own vote while the leader relies on its answer.",
        file = "actors/protocol/server/snapshots.cc",
        edits = [_skip("candidate_.on_leader_alive(false);")],
        checks = {"scenes": "reads_test.a_candidate_that_answers_for_a_snapshot_that_it_has_gives_up_its_candidacy"},
    ),
    dict(
        name = "ignore_the_lease_of_a_follower",
        why = "A follower with shorter timeouts votes before the leader's lease ends.",
        file = _LEADERSHIP,
        edits = [_swap("lease > duration(0)", "false")],
        checks = {
            "core": "leadership_test.a_follower_counts_for_the_shorter_of_its_lease_and_that_of_the_leader",
            "scenes": "reads_test.a_leader_with_longer_timeouts_relies_only_on_the_lease_of_its_followers",
        },
    ),
    dict(
        name = "forget_the_longer_lease_at_a_restart",
        why = "With shorter timeouts, the node votes while the leader relies on its earlier promise.",
        file = _ACCEPTOR,
        edits = [_swap("state_.lease", "duration()")],
        checks = {"scenes": "nodes_and_hosts/lower_timeouts_test.a_node_keeps_the_longer_lease_that_it_promised_before_its_restarts/0"},
    ),
    dict(
        name = "shorten_the_lease_by_a_renewal",
        why = "The leader may never get the reply that names the shorter lease.",
        file = _ACCEPTOR,
        edits = [_before("if (leased_to_.leader.node != state_.id)", "leased_until_ = now;")],
        checks = {"core": "append_test.a_longer_lease_from_before_a_restart_is_not_shortened_by_a_renewal"},
    ),
    dict(
        name = "ignore_clock_drift",
        why = "A follower with a faster clock votes before the leader's lease ends.",
        file = _LEADERSHIP,
        edits = [("/ drift", "/ (BUG ? 1 : drift)")],
        checks = {"scenes": "reads_test.a_lease_is_as_much_shorter_as_clocks_may_drift"},
    ),
    dict(
        name = "trust_the_lease_after_a_suspension",
        why = "The steady clock stood still while another leader was elected.",
        file = "actors/protocol/leader/reads.cc",
        edits = [("now(), clock_.resumed()", "now(), BUG ? instant() : clock_.resumed()")],
        checks = {"scenes": "time_test.a_lease_does_not_outlast_a_suspension_or_a_clock_that_jumps_forward"},
    ),
    dict(
        name = "serve_every_read_by_the_lease",
        why = "A linearizable read must not depend on clocks.",
        file = "actors/protocol/leader/reads.cc",
        edits = [_swap("m.mode == read_mode::lease", "true")],
        checks = {"scenes": "reads_test.a_read_under_the_lease_waits_for_no_follower"},
    ),
    dict(
        name = "confirm_a_round_by_an_earlier_answer",
        why = "The answer may be older than the read and than another leader (thesis 6.4).",
        file = _LEADERSHIP,
        edits = [_swap("std::min(round, round_)", "round_")],
        checks = {"core": "leadership_test.a_round_is_confirmed_by_a_quorum_that_answered_requests_with_it"},
    ),
    dict(
        name = "confirm_a_round_alone",
        why = "A deposed leader serves stale reads.",
        file = _LEADERSHIP,
        edits = [("confirmed_round() const {", "confirmed_round() const { if (BUG) return round_;")],
        checks = {"core": "leadership_test.a_new_leadership_starts_unconfirmed"},
    ),
    dict(
        name = "take_requests_without_a_quorum",
        why = "Clients wait at a leader that is cut off instead of trying another (thesis 6.2).",
        file = _LEADERSHIP,
        edits = [_before("return now < in_touch(now)", "return true;")],
        checks = {"scenes": "reads_test.a_leader_that_reaches_no_quorum_says_so_and_does_nothing"},
    ),
]

_TIME = [
    dict(
        name = "seal_before_a_quorums_clocks_are_known",
        why = "The time jumps later, and what was just written expires early.",
        file = _TIMEKEEPER,
        edits = [("due_(o.clock.runs() ? 1 : 0) {}", "due_(o.clock.runs() ? 1 : 0) { knows_quorum_clocks_ = BUG; }")],
        checks = {"core": "timekeeper_test.no_command_is_sealed_until_the_clocks_of_a_quorum_are_known"},
    ),
    dict(
        name = "lose_the_time_of_a_suspension",
        why = "Keys outlive their expiry by that time.",
        file = _TIMEKEEPER,
        edits = [_swap("was_suspended && runs()", "false")],
        checks = {"core": "timekeeper_test.the_time_of_a_suspension_passes_in_the_log_and_must_be_told"},
    ),
    dict(
        name = "overlook_a_paused_virtual_machine",
        why = "The leader answers reads by a lease that ended during the pause.",
        file = _TIMEKEEPER,
        edits = [_swap("reading.since_start.set - before.set > noise", "false")],
        checks = {"core": "timekeeper_test.a_clock_that_is_set_forward_voids_older_answers_but_moves_no_expiry"},
    ),
    dict(
        name = "compare_clocks_before_a_restored_state_is_known",
        why = "The offset is wrong by the time that the state is ahead.",
        file = _TIMEKEEPER,
        edits = [("|| awaits_state_ ||", "|| (!BUG && awaits_state_) ||")],
        checks = {"core": "timekeeper_test.the_offset_waits_for_a_commit_and_for_the_time_in_a_restored_state"},
    ),
    dict(
        name = "compare_clocks_from_before_a_suspension",
        why = "The suspension becomes an offset, and dates are converted wrongly.",
        file = _TIMEKEEPER,
        edits = [_swap("protocol_.quorum_heard(now) < resumed_", "false")],
        checks = {"core": "timekeeper_test.clocks_that_were_reported_before_a_suspension_change_no_offset"},
    ),
    dict(
        name = "take_nothing_for_due_after_an_election",
        why = "A read sees a key that has expired under an earlier leader.",
        file = _TIMEKEEPER,
        edits = [_swap("o.clock.runs()", "false")],
        checks = {"core": "timekeeper_test.anything_may_be_due_until_the_machine_has_said_what_is"},
    ),
]

_SNAPSHOTS = [
    dict(
        name = "take_the_snapshot_of_a_deposed_leader",
        why = "The node breaks its promise to a newer leader.",
        file = _ACCEPTOR,
        edits = [_skip("return answer(verdict::rejected, *why);")],
        checks = {"core": "snapshot_request_test.it_is_judged_by_the_rules_of_an_append"},
    ),
    dict(
        name = "install_a_snapshot_that_brings_nothing",
        why = "It replaces a log that has later, acknowledged entries.",
        file = _ACCEPTOR,
        edits = [_before("const bool known = last.index", "return accepted_piece{reply};")],
        checks = {
            "core": "snapshot_request_test.one_that_brings_nothing_is_as_good_as_installed",
            "explore": "all/small_bounds_test.no_state_breaks_a_rule/snapshots",
        },
        is_quick = True,
    ),
    dict(
        name = "forget_that_a_snapshot_is_committed",
        why = "After a restart, applied entries can be truncated.",
        file = _ACCEPTOR,
        edits = [_swap("state_.compacted", "log_index()")],
        checks = {"core": "snapshot_request_test.what_a_snapshot_covers_is_committed_after_a_restart"},
    ),
    dict(
        name = "time_out_during_a_snapshot_transfer",
        why = "The follower campaigns against the leader that sends it.",
        file = _ACCEPTOR,
        edits = [_skip("hear_of_leader(now);\n  if (lacks(last))")],
        checks = {"core": "snapshot_request_test.one_that_goes_beyond_the_log_is_taken_and_its_leader_is_alive"},
    ),
    dict(
        name = "purge_what_a_follower_needs",
        why = "A follower that is a little behind needs one snapshot after another.",
        file = "actors/core/compaction.cc",
        edits = [_skip("held = std::min(held, end);")],
        checks = {"core": "compaction_test.what_a_follower_that_answers_lacks_stays_back_to_the_snapshot_before"},
    ),
    dict(
        name = "keep_the_log_for_any_follower",
        why = "One slow follower makes the log grow without bound.",
        file = "actors/core/compaction.cc",
        edits = [_skip("held = std::max(held, std::min(before, less(cheaper_than_snapshot)));")],
        checks = {"core": "compaction_test.what_a_follower_that_answers_lacks_stays_back_to_the_snapshot_before"},
    ),
    dict(
        name = "restart_a_transfer_at_its_beginning",
        why = "A large snapshot never gets over a link that breaks now and then.",
        file = "actors/core/chunk_cursor.cc",
        edits = [_before("acknowledged_ = next_ = offset;", "offset = 0;")],
        checks = {"core": "chunk_cursor_test.it_begins_where_the_follower_stands"},
    ),
    dict(
        name = "never_resend_a_lost_piece",
        why = "The follower waits for it for ever.",
        file = "actors/core/chunk_cursor.cc",
        edits = [_skip("return ask_anew();")],
        checks = {"core": "chunk_cursor_test.who_lacks_what_was_sent_is_asked_anew"},
    ),
    dict(
        name = "keep_a_received_snapshot_unverified",
        why = "A corrupt copy replaces the node's state and log.",
        file = "storage/snapshots/snapshot_store.cc",
        edits = [_skip("TROUPE_TRY(received->verify());")],
        checks = {"snapshots": "snapshot_test.a_copy_is_kept_when_it_is_the_one_that_was_named"},
    ),
    dict(
        name = "keep_another_snapshot_than_was_announced",
        why = "The state does not belong to the log that follows it.",
        file = "storage/snapshots/snapshot_store.cc",
        edits = [_swap("received->name() != name", "false")],
        checks = {"snapshots": "snapshot_test.a_copy_is_kept_when_it_is_the_one_that_was_named"},
    ),
]

_STORAGE = [
    dict(
        name = "use_the_storage_after_it_failed",
        why = "A truncation that stopped halfway breaks an invariant, which aborts the process.",
        file = "actors/protocol/log/log_store.cc",
        edits = [_skip("if (has_failed_) return;")],
        checks = {"scenes": "restart_test.a_node_whose_disk_fails_halfway_through_a_truncation_exits_without_an_abort"},
    ),
    dict(
        name = "save_the_vote_without_a_sync",
        why = "After a power cut the node votes again in the same term.",
        file = _VOTE_FILE,
        edits = [(
            "TROUPE_TRY(write_slot(0));",
            "TROUPE_TRY(write_slot(0)); if (BUG) return write_slot(1);",
        )],
        checks = {"storage": "vote_file_test.a_power_cut_leaves_the_vote_before_or_the_one_being_saved"},
    ),
    dict(
        name = "recover_the_older_vote",
        why = "After a power cut the node votes again in the same term.",
        file = _VOTE_FILE,
        edits = [_swap(
            "slots[1]->sequence > slots[0]->sequence",
            "slots[1]->sequence < slots[0]->sequence",
        )],
        checks = {"storage": "vote_file_test.of_two_intact_slots_the_later_counts"},
    ),
    dict(
        name = "save_one_copy_of_the_vote",
        why = "One flipped bit brings back the vote before.",
        file = _VOTE_FILE,
        edits = [_skip("TROUPE_TRY(write_slot(1));")],
        checks = {"storage": "vote_file_test.a_vote_that_was_just_saved_is_in_both_slots"},
    ),
    dict(
        name = "sync_one_copy_of_the_vote",
        why = "A power cut and a bad sector bring back the vote before.",
        file = _VOTE_FILE,
        edits = [_before("return file_->sync();\n}\n\nabsl::Status vote_file::scrub", "return absl::OkStatus();")],
        checks = {"storage": "vote_file_test.an_unreadable_slot_after_a_power_cut_does_not_bring_back_the_vote_before"},
    ),
    dict(
        name = "take_a_failed_folio_for_corrupt_bytes",
        why = "One bad sector makes the newest blocks of a journal, or the last batches of a log, look torn.",
        file = "storage/env/file_content.cc",
        edits = [_before(
            "TROUPE_TRY(content.read_past_cache(from));",
            "for (uint64_t at = offset; at < content.end();) { const auto n = first_part({at, content.end()}, from.block_size()).end - at; " +
            "content.bytes_.replace(at - offset, n, from.read(at, n).value_or(std::string(n, -1))); at += n; } return content;",
        )],
        checks = {
            "journal": "host_bad_sector_test.no_sector_of_the_journal_takes_an_acknowledged_write",
            "storage": "bad_block_test.a_bad_sector_in_the_zeros_behind_the_log_takes_no_entry",
        },
    ),
    dict(
        name = "cut_off_an_unreadable_block",
        why = "A later read may give it, and no other node may have its entries.",
        file = "storage/durable/durable_storage.cc",
        edits = [_before(
            "return cut_damage(",
            "auto filled = *damage; std::string bytes(filled.content.end(), 0); " +
            "for (const auto& p : filled.content.pieces_from(0)) p.bytes.copy(&bytes[p.offset], p.bytes.size()); " +
            "filled.content = file_content(bytes); return cut_damage(files_, log_dir_of(dir_), filled);",
        )],
        checks = {"storage": "bad_block_test.entries_of_a_block_that_is_readable_again_return_without_another_node"},
    ),
    dict(
        name = "rename_an_unreadable_snapshot",
        why = "One failed read takes the only copy of the state for good.",
        file = "storage/snapshots/snapshot_store.cc",
        edits = [_swap("is_unreadable(loss)", "false")],
        checks = {"snapshots": "snapshot_damage_test.one_that_was_only_unreadable_is_used_again_at_the_next_start"},
    ),
    dict(
        name = "ignore_the_checksum_of_the_vote",
        why = "A flipped bit changes the vote.",
        file = _VOTE_FILE,
        edits = [_swap("is_intact(b, vote_magic)", "b.magic == vote_magic")],
        checks = {"storage": "vote_file_test.one_damaged_slot_is_repaired_from_the_other"},
    ),
    dict(
        name = "accept_the_vote_of_another_directory",
        why = "It says nothing of what this node has promised.",
        file = _VOTE_FILE,
        edits = [_swap("b.owner != owner", "false")],
        checks = {"storage": "vote_file_test.another_directorys_vote_is_refused"},
    ),
    dict(
        name = "never_sync_the_log",
        why = "A power cut takes acknowledged entries.",
        file = _SEGMENT,
        edits = [("if (!dirty_)", "if (BUG || !dirty_)")],
        checks = {"storage": "crash_test.no_power_cut_loses_or_damages_what_was_durable"},
    ),
    dict(
        name = "begin_a_segment_without_syncing_the_directory",
        why = "A power cut takes the whole file.",
        file = _SEGMENT,
        edits = [_skip("TROUPE_TRY(files.sync_dir(dir));\n  return made;")],
        checks = {"storage": "crash_test.no_power_cut_loses_or_damages_what_was_durable"},
    ),
    dict(
        name = "seal_a_segment_without_a_sync",
        why = "The next sync covers only the new segment, so a power cut leaves a hole.",
        file = _SEGMENT,
        edits = [(
            "segment::seal() {",
            "segment::seal() { if (BUG) return file_->truncate(zeroed_ = end_);",
        )],
        checks = {"storage": "crash_test.no_power_cut_loses_or_damages_what_was_durable"},
    ),
    dict(
        name = "remove_segments_in_any_order",
        why = "A power cut brings back a later segment without the one before.",
        file = "storage/durable/segmented_log.cc",
        edits = [(
            "remove_in_order(const std::string& path, bool may_reuse) {",
            "remove_in_order(const std::string& path, bool may_reuse) { if (BUG) removal_pending_ = false;",
        )],
        checks = {"storage": "interruption_test.a_truncation_of_several_segments_leaves_no_hole"},
    ),
    dict(
        name = "forget_that_a_segment_is_reused",
        why = "After a power cut, an old batch at the end of the log counts as corruption.",
        file = _SEGMENT,
        edits = [_skip("header.is_reused = true;")],
        checks = {"storage": "reuse_test.an_old_command_that_looks_like_a_later_batch_is_no_entry"},
    ),
    dict(
        name = "reset_the_log_without_a_mark",
        why = "One corrupt header brings back the log that a snapshot replaced.",
        file = "storage/durable/segmented_log.cc",
        edits = [_skip("TROUPE_TRY(newest().confirm());")],
        checks = {"storage": "recovery_test.an_old_log_is_not_found_again_when_the_reset_one_rots"},
    ),
]

_SESSIONS = [
    dict(
        name = "apply_a_retry_again",
        why = "A command takes effect twice (thesis 6.3).",
        file = _DEDUPLICATOR,
        edits = [("if (!bundle_.is_new) {", "if (!BUG && !bundle_.is_new) {")],
        checks = {"sessions": "deduplicator_test.a_repeated_bundle_gets_its_first_results_also_after_a_snapshot"},
    ),
    dict(
        name = "restore_a_snapshot_without_its_sessions",
        why = "A retry takes effect twice, and only on this node.",
        file = _DEDUPLICATOR,
        edits = [_skip("table_ = *std::move(table);")],
        checks = {"sessions": "deduplicator_test.a_repeated_bundle_gets_its_first_results_also_after_a_snapshot"},
    ),
    dict(
        name = "never_store_a_session",
        why = "After a restart, a retry takes effect twice in a machine with its own disk.",
        file = _DEDUPLICATOR,
        edits = [_skip("storage_->store_record(key_of_session(h.session),")],
        checks = {"sessions": "deduplicator_test.a_machine_that_stores_the_sessions_restarts_at_any_entry_without_the_log"},
    ),
    dict(
        name = "replay_what_the_machine_has_applied",
        why = "A machine with its own disk gets commands twice.",
        file = _DEDUPLICATOR,
        edits = [_swap("first <= held_", "false")],
        checks = {"sessions": "deduplicator_test.a_machine_with_its_own_disk_gets_no_command_twice_after_a_restart"},
    ),
    dict(
        name = "snapshot_while_the_sessions_are_replayed",
        why = "The sessions and the state in the snapshot are of different entries.",
        file = _DEDUPLICATOR,
        edits = [_swap("reached_ < held_", "false")],
        checks = {"sessions": "deduplicator_test.a_machine_with_its_own_disk_gets_no_command_twice_after_a_restart"},
    ),
    dict(
        name = "snapshot_within_a_bundle",
        why = "A node that loads it takes the rest of a repeated bundle for new commands.",
        file = _DEDUPLICATOR,
        edits = [("bundle_.left > 0) return nullptr;", "(!BUG && bundle_.left > 0)) return nullptr;")],
        checks = {"sessions": "deduplicator_test.no_snapshot_is_made_within_a_bundle"},
    ),
    dict(
        name = "apply_bundles_out_of_order",
        why = "A client's command overtakes its earlier one, which is then dropped.",
        file = _SESSION_TABLE,
        edits = [_before("if (h.number > s.last + 1)", "s.last = std::max(s.last, h.number - 1);")],
        checks = {"sessions": "deduplicator_test.a_bundle_waits_for_the_one_before_unless_that_was_given_up"},
    ),
    dict(
        name = "reopen_an_evicted_session",
        why = "Its retry takes effect twice (thesis 6.3).",
        file = _SESSION_TABLE,
        edits = [_skip("return {{bundle_status::expired}};")],
        checks = {"sessions": "deduplicator_test.an_evicted_session_cannot_repeat_a_bundle_and_can_go_on"},
    ),
    dict(
        name = "keep_all_results",
        why = "Clients can fill the memory of every node.",
        file = _SESSION_TABLE,
        edits = [_skip("while (result_bytes_ > max_result_bytes)")],
        checks = {"sessions": "deduplicator_test.results_beyond_the_bound_are_dropped_and_their_bundle_is_not_repeated"},
    ),
    dict(
        name = "report_a_refusal_after_an_unknown_outcome",
        why = "The client believes that nothing happened, but an earlier attempt was applied.",
        file = _RETRY_RULES,
        edits = [_skip("if (r.may_be_applied) return")],
        checks = {"sessions": "retry_queue_test.no_refusal_is_reported_for_a_write_that_may_have_been_applied"},
    ),
    dict(
        name = "repeat_a_plain_write",
        why = "Without a session it takes effect twice.",
        file = _RETRY_RULES,
        edits = [_swap("r.kind == retry_kind::plain_write", "false")],
        checks = {"sessions": "retry_queue_test.without_sessions_no_write_is_doubled_or_overtaken"},
    ),
    dict(
        name = "take_a_dropped_write_for_refused",
        why = "Another leader may still commit it, and then it takes effect twice.",
        file = _RETRY_RULES,
        edits = [_swap("code == raft_errc::dropped", "false")],
        checks = {"sessions": "retry_queue_test.a_plain_write_that_a_leader_has_dropped_is_not_repeated"},
    ),
    dict(
        name = "reopen_a_session_for_an_uncertain_bundle",
        why = "The evicted session may have applied it already.",
        file = _RETRY_RULES,
        edits = [_swap("!r.may_be_applied", "true")],
        checks = {"sessions": "retry_queue_test.an_expired_session_is_opened_anew_only_for_a_bundle_that_was_never_applied"},
    ),
    dict(
        name = "give_up_a_bundle_that_came_early",
        why = "A write fails although it only had to wait for the one before.",
        file = _RETRY_RULES,
        edits = [_swap("status == bundle_status::out_of_order", "false")],
        checks = {"sessions": "retry_queue_test.a_bundle_that_came_before_its_predecessor_is_sent_again"},
    ),
]

_RELEASES = [
    dict(
        name = "decide_no_types",
        why = "A member with a faulty release keeps the others from taking a write.",
        file = "actors/programs/agreement/type_agreement.cc",
        edits = [_swap("agreed_types::in(members.decision)", "std::nullopt"), _before("if (!agreed_ && !has_all_ && !own_->logs_outcomes) return false;", "if (agreed_ || !others_.empty()) return false;")],
        checks = {"releases": "releases_test.*"},
    ),
    dict(
        name = "raise_the_cluster_version_beyond_a_member",
        why = "That member exits, in the middle of a rolling upgrade.",
        file = "actors/core/versions.cc",
        edits = [_skip("common = std::min(common, offer->cluster);")],
        checks = {"core": "versions_test.the_cluster_version_is_the_lowest_offer_of_all_members_and_learners"},
    ),
    dict(
        name = "raise_a_version_without_the_wanted_order",
        why = "The operator can no longer roll back.",
        file = "actors/core/versions.cc",
        edits = [_swap("needs_order(*offer)", "false")],
        checks = {"core": "versions_test.one_member_that_wants_an_order_holds_back_the_cluster_version"},
    ),
    dict(
        name = "accept_a_program_that_lacks_an_agreed_type",
        why = "A renamed timer passes the rolling upgrade.",
        file = "actors/programs/description/agreed_types.cc",
        edits = [
            _before("if (program.is_other_than(agreed.types))", "return program.can_read(agreed.types);"),
            _before("if (!is_listed)", "return absl::OkStatus();"),
        ],
        checks = {"releases": "releases_test.*"},
    ),
    dict(
        name = "accept_any_replay",
        why = "A release with a changed rule rewrites the history on all nodes alike.",
        file = "actors/core/result_history.cc",
        edits = [_swap("known->sum != now_.sum", "false")],
        checks = {"releases": "releases_test.no_release_changes_*"},
    ),
    dict(
        name = "compare_no_results_between_members",
        why = "During a rollout, members give other answers than the client got.",
        file = "actors/core/result_history.cc",
        edits = [_swap("ours.at > after", "false")],
        checks = {"releases": "releases_test.no_release_changes_*"},
    ),
    dict(
        name = "log_a_message_without_its_missing_fields",
        why = "Each member fills in its own initial value.",
        file = "actors/programs/agreement/envelope_plan.cc",
        edits = [_swap("codec::conversion::purpose::logged", "codec::conversion::purpose::stored")],
        checks = {"releases": "releases_test.*"},
    ),
    dict(
        name = "keep_the_identity_after_a_restore",
        why = "The target takes new calls for repeats.",
        file = "actors/programs/library_machine.cc",
        edits = [_before("context_.founding = 0;", "agenda_.lives().continue_life();")],
        checks = {"releases": "releases_test.*"},
    ),
    dict(
        name = "wait_for_a_result_that_cannot_be_read",
        why = "The call never gets a response.",
        file = "actors/programs/effects/call_courier.cc",
        edits = [_before("auto entry = own.ok() ?", "if (!own.ok()) return std::nullopt;")],
        checks = {"releases": "releases_test.*"},
    ),
    dict(
        name = "keep_the_stall_of_calls_that_have_failed",
        why = "Health stays degraded although nothing waits.",
        file = "actors/programs/effects/call_courier.cc",
        edits = [_skip("loop_.on_idle(target);")],
        checks = {"releases": "releases_test.*"},
    ),
    dict(
        name = "ignore_a_new_life_at_a_client",
        why = "The holder of a lock is not told that it is gone.",
        file = "actors/programs/effects/client_agent.cc",
        edits = [_swap("life != 0 && life_ != 0 && life != life_", "false")],
        checks = {"releases": "releases_test.*"},
    ),
]

_GROUPS = [
    dict(
        name = "sleep_without_a_quorum",
        why = "A leader that is cut off never steps down.",
        file = _SLEEP,
        edits = [_swap("members.satisfied(quorum_kind::write, agrees)", "true")],
        checks = {"core": "sleep_test.a_silent_follower_is_awaited_for_a_lease_and_a_quorum_for_ever"},
    ),
    dict(
        name = "sleep_while_a_follower_is_awake",
        why = "That follower misses the heartbeats and campaigns.",
        file = _SLEEP,
        edits = [_swap("std::ranges::all_of(members.nodes(), allows)", "true")],
        checks = {"core": "sleep_test.a_leader_sleeps_when_all_followers_that_answer_have_agreed"},
    ),
    dict(
        name = "count_an_old_agreement_to_sleep",
        why = "The follower has woken since, and may lack the last entries.",
        file = _SLEEP,
        edits = [_swap("sent < dozed_", "false")],
        checks = {"core": "sleep_test.an_agreement_from_before_the_last_work_does_not_count"},
    ),
    dict(
        name = "wake_with_a_lease",
        why = "Another leader may have been elected during the sleep.",
        file = _LEADERSHIP,
        edits = [(
            "on_woken(node_id id, instant now) {",
            "on_woken(node_id id, instant now) { if (BUG && peers_.contains(id)) peers_[id].heard = now;",
        )],
        checks = {"core": "sleep_test.a_leader_that_wakes_takes_requests_but_has_no_lease"},
    ),
    dict(
        name = "let_the_lease_end_during_a_sleep",
        why = "Any candidate deposes a sleeping leader.",
        file = _ACCEPTOR,
        edits = [("return asleep_ ||", "return (!BUG && asleep_) ||")],
        checks = {"core": "sleep_test.a_follower_counts_its_timeout_from_the_last_pulse"},
    ),
    dict(
        name = "follow_the_leader_of_another_group",
        why = "The logs of two groups are mixed.",
        file = _ACCEPTOR,
        edits = [_swap("cluster != state_.cluster && state_.cluster != 0", "false")],
        checks = {"core": "hostile_test.an_append_with_a_forged_head_is_refused"},
    ),
    dict(
        name = "vote_in_another_group",
        why = "The replica takes a foreign term and rejects its own leader.",
        file = _ACCEPTOR,
        edits = [_skip("return refuse(reason::another_cluster);")],
        checks = {"groups": "identity_test.a_message_that_is_delivered_to_the_wrong_group_is_refused"},
    ),
    dict(
        name = "wait_for_an_unreachable_voter",
        why = "The voter is left out of the next roll calls, which delays the election.",
        file = "actors/protocol/server/candidate.cc",
        edits = [_swap("e != caf::sec::request_timeout", "false")],
        checks = {"groups": "crowd_test.a_voter_that_was_unreachable_is_asked_again_in_the_next_roll_call"},
    ),
    dict(
        name = "ignore_the_pulses_of_busy_followers",
        why = "An overloaded host refuses writes, and its leaders step down.",
        file = _LEADERSHIP,
        edits = [("instant now, duration stall_timeout) {", "instant now, duration stall_timeout) { if (BUG) return;")],
        checks = {"groups": "overload_test.late_answers_fail_no_write_while_pulses_arrive_but_end_the_lease"},
    ),
    dict(
        name = "revive_a_deleted_replica",
        why = "A late order starts a voter that has forgotten its promises.",
        file = "actors/hosts/replica_set.cc",
        edits = [_swap(
            "wanted.generation() > has.generation()",
            "wanted.generation() >= has.generation()",
        )],
        checks = {"groups": "identity_test.a_replica_that_is_deleted_stays_deleted_whatever_arrives_late"},
    ),
    dict(
        name = "keep_the_files_of_a_deleted_replica",
        why = "They fill the disk, and a new group of that name finds them.",
        file = "actors/hosts/replica_set.cc",
        edits = [_skip("TROUPE_TRY(again_if_held(options_.storage->erase(name)));")],
        checks = {"groups": "identity_test.a_replica_that_is_deleted_stays_deleted_whatever_arrives_late"},
    ),
]

_PLACEMENT = [
    dict(
        name = "found_a_cluster_without_enough_supporters",
        why = "Hosts that have met different others found two clusters.",
        file = "actors/hosts/start/founding.cc",
        edits = [_swap("supporters >= needed_hosts(met)", "supporters > 0")],
        checks = {"founding": "founding_test.the_expected_hosts_found_exactly_one_cluster"},
        is_quick = True,
    ),
    dict(
        name = "found_a_cluster_beside_another_ordered_host",
        why = "`ctl init` at two hosts founds two clusters.",
        file = "actors/hosts/start/founding.cc",
        edits = [_swap("!was_candidate", "false")],
        checks = {"founding": "founding_test.orders_at_several_hosts_found_exactly_one_cluster"},
    ),
    dict(
        name = "replace_a_host_that_is_only_down",
        why = "Each restart of a host would copy all of its replicas.",
        file = _PLANNER,
        edits = [_swap("host(id).life == liveness::dead", "host(id).life != liveness::up")],
        checks = {"planner": "planner_test.a_host_that_is_down_is_replaced_only_when_it_is_dead_and_holds_up_balancing"},
        is_quick = True,
    ),
    dict(
        name = "move_to_a_host_without_the_kind",
        why = "That host cannot start the replica, so the move never ends.",
        file = _PLANNER,
        edits = [_swap("h.kinds.contains(g.kind)", "true")],
        checks = {"planner": "planner_test.a_target_has_the_kind_and_space_and_does_not_rest"},
    ),
    dict(
        name = "give_a_group_two_members_at_one_address",
        why = "The new host at an old address would be asked as both.",
        file = _PLANNER,
        edits = [_swap("std::ranges::none_of(g.voters, clashes)", "true")],
        checks = {"planner": "planner_test.a_new_host_at_an_old_address_takes_only_the_place_of_the_old_one"},
    ),
    dict(
        name = "go_on_with_a_move_for_other_voters",
        why = "The move was planned for a quorum that no longer exists.",
        file = _PLANNER,
        edits = [_swap("bystanders(g.voters) == bystanders(m.voters)", "true")],
        checks = {"planner": "planner_test.a_running_move_for_other_voters_is_cancelled"},
    ),
    dict(
        name = "balance_across_zones",
        why = "A group ends with two voters in one zone, and the moves never end.",
        file = _PLANNER,
        edits = [_swap("zone_surplus(g, from, to) >= 1", "true")],
        checks = {"planner": "planner_test.after_random_faults_and_interrupted_moves_all_is_repaired_and_the_moves_end"},
    ),
]

_ENTITIES = [
    dict(
        name = "let_a_write_overtake_a_postponed_one",
        why = "A sender's requests for one key lose their order.",
        file = "actors/entities/leader/evaluation.cc",
        edits = [_swap("postponed_.contains(m.to)", "false")],
        checks = {"shard": "outcomes_test.a_full_queue_postpones_only_its_key_until_the_target_has_stalled"},
    ),
    dict(
        name = "handle_a_call_twice_in_one_evaluation",
        why = "A payment arrives twice.",
        file = "actors/entities/leader/evaluation.cc",
        edits = [_swap("found != call_results_.end()", "false")],
        checks = {"shard": "outcomes_test.a_call_is_handled_once_also_if_its_repetition_shares_the_evaluation"},
    ),
    dict(
        name = "keep_the_timers_of_an_erased_entity",
        why = "A timer would create the entity again.",
        file = _SHARD_STORE,
        edits = [_skip("if (o.erases()) cancel_all_timers(o.entity);")],
        checks = {"shard": "both_logs/shard_test.a_timer_that_erases_its_entity_is_its_last_also_after_a_restart/outcomes"},
        is_quick = True,
    ),
    dict(
        name = "cancel_the_timer_of_another_entity",
        why = "An entity could stop any other's timer by guessing its id.",
        file = _ENTITY_WRITE,
        edits = [_swap("shard_.has_timer(self(), id)", "true")],
        checks = {"shard": "both_logs/shard_test.an_entity_cancels_only_its_own_timers_and_each_once/requests"},
    ),
    dict(
        name = "refuse_a_call_for_a_full_target",
        why = "The calling entity has acted on its call, and cannot try again.",
        file = _ENTITY_WRITE,
        edits = [_swap("!message_.is_from_entity()", "true")],
        checks = {"shard": "request_log_test.a_full_target_refuses_clients_and_delays_timers_but_takes_calls"},
    ),
    dict(
        name = "count_a_large_call_as_one",
        why = "The waiting calls have no bound in bytes.",
        file = "actors/entities/release_0_5/request_effects.cc",
        edits = [("if (extra == 0) return;", "if (BUG || extra == 0) return;")],
        checks = {"shard": "request_log_test.large_calls_fill_their_target_by_their_size_until_they_are_answered"},
    ),
    dict(
        name = "lose_the_id_of_a_repeated_timer",
        why = "A timer that keeps failing could not be cancelled.",
        file = _SHARD_STORE,
        edits = [_skip("if (event.is_timer) index.pending[")],
        checks = {"shard": "both_logs/shard_test.a_timer_that_fails_is_shown_and_repeated_until_it_succeeds_or_is_cancelled/outcomes"},
    ),
    dict(
        name = "handle_all_calls_in_one_evaluation",
        why = "A backlog outlasts each leader, and stops its shard for good.",
        file = "actors/entities/leader/evaluation.cc",
        edits = [_swap("maker_.take_turn(turns::source::calls, caller)", "!maker_.is_entry_full()")],
        checks = {"backlogs": "backlogs_test.*"},
    ),
    dict(
        name = "fail_a_call_that_met_two_kills",
        why = "A call without a bug is lost, although its sender has acted on it.",
        file = "actors/entities/leader/incoming_calls.cc",
        edits = [_before("if (!h.has_failed_by(why::handler) &&", "if (h.is_suspect()) return true;")],
        checks = {"backlogs": "backlogs_test.*"},
    ),
    dict(
        name = "repeat_the_attempt_of_an_earlier_leader",
        why = "Each handover would run the running tasks again.",
        file = "actors/entities/leader/attempt_evaluation.cc",
        edits = [_swap("record.is_open() && !is_own", "false")],
        checks = {"shard": "task_rules_test.the_next_leader_leaves_an_attempt_alone_while_its_courier_goes_on"},
    ),
    dict(
        name = "run_a_suspect_while_a_host_is_down",
        why = "One task would take the quorum of its shard.",
        file = "actors/entities/leader/attempt_evaluation.cc",
        edits = [_swap("record.is_suspect() && !has_all_hosts_", "false")],
        checks = {"shard": "task_rules_test.two_lost_hosts_make_a_suspect_whose_wait_has_an_end"},
    ),
    dict(
        name = "forget_an_erasure_before_a_late_response",
        why = "A new entity would take the response of an earlier one for its own.",
        file = _SHARD_STORE,
        edits = [_swap("content_.erasures.awaits_late_response(key)", "false")],
        checks = {"shard": "task_rules_test.so_does_the_late_response_to_a_call_that_was_set_aside"},
    ),
    dict(
        name = "drop_a_refusal_that_has_no_handler",
        why = "The money that was sent with the call is gone.",
        file = "actors/entities/leader/incoming_calls.cc",
        edits = [_swap("return m.is_notification ||", "return true ||")],
        checks = {"payments": "bank_simulation_test.*"},
    ),
    dict(
        name = "forget_a_failure_of_the_disk",
        why = "A handler that catches the exception would succeed without its row.",
        file = "actors/entities/store/disk_store.cc",
        edits = [_before("failure_.Update(why);", "throw machine_storage_failure(why.ToString());")],
        checks = {"payments": "bank_simulation_test.*"},
    ),
    dict(
        name = "keep_the_rows_of_an_erased_entity",
        why = "A new entity with that key would have them.",
        file = "actors/entities/leader/outcome_maker.cc",
        edits = [_skip("clear_rows(rows, o.entity);")],
        checks = {"payments": "bank_simulation_test.*"},
    ),
]

_AREAS = {
    "elections": _ELECTIONS,
    "replication": _REPLICATION,
    "membership": _MEMBERSHIP,
    "reads": _READS,
    "time": _TIME,
    "snapshots": _SNAPSHOTS,
    "storage": _STORAGE,
    "sessions": _SESSIONS,
    "releases": _RELEASES,
    "groups": _GROUPS,
    "placement": _PLACEMENT,
    "entities": _ENTITIES,
}

MUTANTS = [dict(mutant, area = area) for area, mutants in _AREAS.items() for mutant in mutants]
