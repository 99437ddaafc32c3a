-------------------------------- MODULE Deployment --------------------------------
(***********************************************************************************)
(* Phase two of one call, when the instances of the called service have different  *)
(* stores, a store leads to a replica for a while or for ever, and a copy of the   *)
(* environment lists the same prepared branches.                                   *)
(*                                                                                 *)
(* Stores forget completed branches, as XA resources do. A replica lists no branch *)
(* and completes none, and has them all after its promotion. The log is a          *)
(* write-once register (see JdbcLog), whose COMMIT is collected after one          *)
(* acknowledgement of each vote. Any instance can receive a command, any number of *)
(* times.                                                                          *)
(*                                                                                 *)
(* One rule rests on time: an instance that finds no trace of a delivery without a *)
(* fingerprint acknowledges it after a waiting period. The model assumes that the  *)
(* stores which it lacks have been recovered by then (WaitedOut). It assumes       *)
(* nothing about the duration of a failover in the stores that it has.             *)
(*                                                                                 *)
(* Left out: hash collisions, the branches of duplicate deliveries (see            *)
(* RemoteBranches), store checks that exceed the limit of votes, writes that the   *)
(* standby lacks, and instances of releases that lack these rules.                 *)
(***********************************************************************************)
EXTENDS FiniteSets, Naturals

CONSTANTS
    Stores,
    Instances,
    FailingOver,       \* the stores that can lead to a replica for a while, at any time and for each instance separately
    Replicas,          \* the stores that always lead to a replica
    Levels,            \* of the call: the number of a third-level delivery has no room for a fingerprint
    ConnectsAtStartup, \* FALSE: an instance can vote before its first session has identified a database
    NamesStores,       \* an instance with several stores names them in its vote; FALSE: the vote names none
    ChecksStores,      \* a third-level call names them in an extra vote; FALSE: it names none
    OmitsReplicas,     \* a vote does not name replicas; FALSE: it names them as such
    RechecksVote,      \* a call rolls back if it prepared in what it took for a replica; FALSE: it votes PREPARED
    CheckReadsAll,     \* its own vote lets an instance acknowledge a store check only if it skipped no store; FALSE: always
    TrustsReplica,     \* the rules that accept the empty listing of a replica: none, or any of "vote", "wait", "check", "watch"
    WaitsForRecovery,  \* finding nothing is no evidence at first; FALSE: it acknowledges COMMIT at once
    BindsIncarnation   \* a copied log never aborts the original's transactions; FALSE: it takes them for retired

VARIABLES
    has,               \* the stores of each instance, which never change
    sees,              \* those that lead to the primary at present
    role,              \* what each instance last learned about each store
    pending,           \* the stores in which the preparing instance has not seen its branch end
    level,
    fingerprint,       \* the identities that the vote names, or None
    branch,            \* the state of the call's work in each store
    voters,            \* instances that voted for a delivery of the call, and have not restarted
    remembers,         \* instances that committed a branch, and have not restarted
    decision,
    unacknowledged     \* the votes whose COMMIT the initiator still sends

call == <<level, fingerprint>>
vars == <<has, sees, role, pending, call, branch, voters, remembers, decision, unacknowledged>>

\* The instance that takes the call. Instances are interchangeable.
Preparer == CHOOSE i \in Instances : TRUE

None == {<<"no", "fingerprint">>}

TypeOK ==
    /\ has \in [Instances -> SUBSET Stores]
    /\ \A i \in Instances : sees[i] \subseteq has[i]
    /\ role \in [Instances -> [Stores -> {"unidentified", "primary", "replica"}]]
    /\ pending \subseteq Stores
    /\ level \in Levels
    /\ fingerprint = None \/ fingerprint \subseteq Stores \X {"unidentified", "primary", "replica"}
    /\ branch \in [Stores -> {"unused", "prepared", "committed", "rolledBack"}]
    /\ voters \subseteq Instances
    /\ remembers \subseteq Instances
    /\ decision \in {"working", "none", "COMMIT", "ABORT", "collected"}
    /\ unacknowledged \subseteq {"delivery", "check"}

Observed(i, s) == IF s \in has[i] \ sees[i] THEN "replica" ELSE "primary"

AtStartup(i) == [s \in Stores |-> IF ConnectsAtStartup \/ s \notin has[i] THEN Observed(i, s) ELSE "unidentified"]

Init ==
    /\ has \in [Instances -> {stores \in SUBSET Stores : stores \ Replicas # {}}]
    /\ sees = [i \in Instances |-> has[i] \ Replicas]
    /\ role = [i \in Instances |-> AtStartup(i)]
    /\ pending = {}
    /\ level \in Levels
    /\ fingerprint = None
    /\ branch = [s \in Stores |-> "unused"]
    /\ voters = {}
    /\ remembers = {}
    /\ decision = "working"
    /\ unacknowledged = {}

Used == {s \in Stores : branch[s] # "unused"}

Prepared(stores) == {s \in stores : branch[s] = "prepared"}

Finish(stores, state) == branch' = [s \in Stores |-> IF s \in Prepared(stores) THEN state ELSE branch[s]]

-----------------------------------------------------------------------------------
\* The databases (ReplicaRule)

\* The data source reconnects to the standby, or that standby is promoted. The instance does not notice yet.
Switch(i, s) ==
    /\ s \in has[i] \cap FailingOver
    /\ sees' = [sees EXCEPT ![i] = IF s \in @ THEN @ \ {s} ELSE @ \cup {s}]
    /\ UNCHANGED <<has, role, pending, call, branch, voters, remembers, decision, unacknowledged>>

\* Every listing updates the role, and shows which branches have ended.
List(i) ==
    /\ role' = [role EXCEPT ![i] = [s \in Stores |-> Observed(i, s)]]
    /\ pending' = IF i = Preparer THEN {s \in pending : s \notin sees[i] \/ branch'[s] = "prepared"} ELSE pending

\* Only a primary prepares.
Write(i, stores) == role' = [role EXCEPT ![i] = [s \in Stores |-> IF s \in stores THEN "primary" ELSE @[s]]]

OtherTransaction(i) ==
    /\ Write(i, sees[i] \cap FailingOver)
    /\ UNCHANGED <<has, sees, pending, call, branch, voters, remembers, decision, unacknowledged>>

Skipped(i) == has[i] \ sees[i]

\* A listing from a replica fails, unless it is one of several stores and the instance does not wait for its branch there.
CanList(i) == \A s \in Skipped(i) : Cardinality(has[i]) > 1 /\ ~(i = Preparer /\ s \in pending)

-----------------------------------------------------------------------------------
\* The vote (RemoteBranches). The fingerprint is computed before the work, from roles that may be out of date.

Names(i) == NamesStores /\ Cardinality(has[i]) > 1 /\ (level < 3 \/ ChecksStores)

TakenForReplicas(i) == {s \in has[i] : role[i][s] = "replica"}

Fingerprint(i) ==
    IF ~Names(i) THEN None
    ELSE {<<s, role[i][s]>> : s \in IF OmitsReplicas THEN has[i] \ TakenForReplicas(i) ELSE has[i]}

Vote ==
    /\ decision = "working"
    /\ \E used \in (SUBSET sees[Preparer]) \ {{}} :
        LET stale == RechecksVote /\ Names(Preparer) /\ used \cap TakenForReplicas(Preparer) # {} IN
        /\ branch' = [s \in Stores |-> IF s \notin used THEN "unused" ELSE IF stale THEN "rolledBack" ELSE "prepared"]
        /\ decision' = IF stale THEN "ABORT" ELSE "none"
        /\ Write(Preparer, used)
        /\ pending' = IF stale THEN {} ELSE used
    /\ fingerprint' = Fingerprint(Preparer)
    /\ voters' = {Preparer}
    /\ unacknowledged' = IF level = 3 /\ Names(Preparer) THEN {"delivery", "check"} ELSE {"delivery"}
    /\ UNCHANGED <<has, sees, level, remembers>>

\* The number of a store check does not identify the delivery, so that of a lost delivery can be the same.
DuplicateVote(i) ==
    /\ i # Preparer
    /\ "check" \in unacknowledged
    /\ Fingerprint(i) = fingerprint
    /\ voters' = voters \cup {i}
    /\ UNCHANGED <<has, sees, role, pending, call, branch, remembers, decision, unacknowledged>>

-----------------------------------------------------------------------------------
\* The initiating service

Decide ==
    /\ decision = "none"
    /\ decision' = "COMMIT"
    /\ UNCHANGED <<has, sees, role, pending, call, branch, voters, remembers, unacknowledged>>

Collect ==
    /\ decision = "COMMIT"
    /\ unacknowledged = {}
    /\ decision' = "collected"
    /\ UNCHANGED <<has, sees, role, pending, call, branch, voters, remembers, unacknowledged>>

-----------------------------------------------------------------------------------
\* The called service (BranchOrders and CommitEvidence)

HasNamedStores(i) == fingerprint \subseteq {<<s, Observed(i, s)>> : s \in has[i]}

TookTheCall(i) == i = Preparer /\ i \in voters

WaitedOut(i) == Prepared(Stores \ has[i]) = {} \/ ~WaitsForRecovery

HasEvidence(i) ==
    IF level < 3 /\ fingerprint # None THEN HasNamedStores(i)
    ELSE \/ Prepared(sees[i]) # {} \/ i \in remembers
         \/ WaitedOut(i) /\ Skipped(i) = {}

AcknowledgesDelivery(i) ==
    \/ TookTheCall(i) /\ Used \subseteq sees[i] \* it commits its branches without a listing
    \/ CanList(i) /\ (TookTheCall(i) \/ HasEvidence(i))
    \/ "vote" \in TrustsReplica /\ TookTheCall(i)
    \/ "wait" \in TrustsReplica /\ fingerprint = None /\ WaitedOut(i)

AcknowledgesCheck(i) ==
    /\ Prepared(sees[i]) = {}
    /\ \/ CanList(i) /\ (HasNamedStores(i) \/ (i \in voters /\ (Skipped(i) = {} \/ ~CheckReadsAll)))
       \/ "check" \in TrustsReplica /\ i \in voters

Acknowledge(vote, condition) == unacknowledged' = IF condition THEN unacknowledged \ {vote} ELSE unacknowledged

Remember(i) == remembers' = IF Prepared(sees[i]) = {} THEN remembers ELSE remembers \cup {i}

\* The instance commits what it sees, whether or not it can acknowledge.
Command(i) ==
    /\ decision = "COMMIT"
    /\ Finish(sees[i], "committed")
    /\ Remember(i)
    /\ List(i)
    /\ Acknowledge("delivery", AcknowledgesDelivery(i))
    /\ UNCHANGED <<has, sees, call, voters, decision>>

\* The command for the extra vote completes no branch.
Check(i) ==
    /\ decision = "COMMIT"
    /\ "check" \in unacknowledged
    /\ UNCHANGED <<has, sees, call, branch, voters, remembers, decision>>
    /\ List(i)
    /\ Acknowledge("check", AcknowledgesCheck(i))

\* Recovery records ABORT unless decided. A collected COMMIT looks like no decision.
Recover(i) ==
    /\ IF decision = "COMMIT"
       THEN Finish(sees[i], "committed") /\ Remember(i)
       ELSE Finish(sees[i], "rolledBack") /\ UNCHANGED remembers
    /\ List(i)
    /\ decision' = IF decision = "none" /\ Prepared(sees[i]) # {} THEN "ABORT" ELSE decision
    /\ UNCHANGED <<has, sees, call, voters, unacknowledged>>

Restart(i) ==
    /\ voters' = voters \ {i}
    /\ remembers' = remembers \ {i}
    /\ role' = [role EXCEPT ![i] = AtStartup(i)]
    /\ pending' = IF i = Preparer THEN {} ELSE pending
    /\ UNCHANGED <<has, sees, call, branch, decision, unacknowledged>>

\* Bug: the copy's log has the same id and lacks the incarnation, so the copy's recovery rolls the branch back.
CopyRecovers(s) ==
    /\ ~BindsIncarnation
    /\ Finish({s}, "rolledBack")
    /\ UNCHANGED <<has, sees, role, pending, call, voters, remembers, decision, unacknowledged>>

-----------------------------------------------------------------------------------
Next ==
    \/ Vote
    \/ Decide
    \/ Collect
    \/ \E i \in Instances :
        \/ Command(i) \/ Check(i) \/ Recover(i) \/ Restart(i) \/ DuplicateVote(i) \/ OtherTransaction(i)
        \/ \E s \in Stores : Switch(i, s)
    \/ \E s \in Stores : CopyRecovers(s)

Spec ==
    /\ Init /\ [][Next]_vars /\ WF_vars(Vote) /\ WF_vars(Collect)
    /\ \A i \in Instances : WF_vars(Command(i)) /\ WF_vars(Check(i)) /\ WF_vars(Recover(i))

Atomicity ==
    \A s \in Stores :
        /\ branch[s] = "rolledBack" => decision \notin {"COMMIT", "collected"}
        /\ branch[s] = "committed" => decision \in {"COMMIT", "collected"}

\* BranchWatcher runs the callbacks of a call and releases its locks once recovery's listings succeed and lack its branches.
WatcherSeesEnd ==
    /\ TookTheCall(Preparer)
    /\ Prepared(sees[Preparer]) = {}
    /\ \A s \in Used \cap Skipped(Preparer) : s \notin pending \/ "watch" \in TrustsReplica

CallbacksFollowBranches == WatcherSeesEnd => Prepared(Stores) = {}

FailoversEnd == <>[](\A i \in Instances : Skipped(i) \subseteq Replicas)

Completes == FailoversEnd => <>[](Prepared(Stores) = {} /\ decision \in {"ABORT", "collected"})
===================================================================================
