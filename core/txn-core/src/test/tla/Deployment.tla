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
(* One rule rests on time: an instance that finds no trace of a vote without a     *)
(* name acknowledges it after a waiting period. Only with WaitSuffices does the    *)
(* model assume that the stores which it lacks have been recovered by then. It     *)
(* assumes nothing about the duration of a failover.                               *)
(*                                                                                 *)
(* Left out: databases that have only a name, a call that works in both of two     *)
(* colliding databases, the branches of duplicate deliveries (see RemoteBranches), *)
(* store checks that exceed the limit of votes, writes that the standby lacks, and *)
(* instances of releases that lack these rules.                                    *)
(***********************************************************************************)
EXTENDS FiniteSets, Naturals

CONSTANTS
    Stores,
    Instances,
    Tables,            \* the stores that share one number; the others are databases
    FailingOver,       \* the stores that can lead to a replica for a while, at any time and for each instance separately
    Replicas,          \* the stores that always lead to a replica
    Lookalikes,        \* the stores whose fingerprints collide
    OnlyAdds,          \* the instance that takes the call has all stores of the others
    Levels,            \* of the call: the number of a third-level delivery has no room for a fingerprint
    Naming,            \* "each" store in which the call prepared; or the "sum" of all stores, if the instance has several
    AvoidsLookalikes,  \* a vote does not name a database that collides with another of its instance; FALSE: it does
    ChecksStores,      \* a third-level call names its stores in extra votes; FALSE: it names none
    ChecksRole,        \* a session is asked for its server's role after the prepare; FALSE: only before the work
    TrustsReplica,     \* the rules that accept the empty listing of a replica: any of "vote", "name", "wait", "check", "watch"
    WaitSuffices,
    BindsIncarnation   \* a copied log never aborts the original's transactions; FALSE: it takes them for retired

VARIABLES
    has,               \* the stores of each instance, which never change
    sees,              \* those that lead to the primary at present
    level,
    pending,           \* the stores in which the preparing instance has not seen its branch end
    branch,            \* the state of the call's work in each store
    hasVoted,          \* the preparing instance has voted, and has not restarted since
    remembers,         \* the stores in which each instance has committed a branch since its start
    decision,
    unacknowledged     \* the votes whose COMMIT the initiator still sends

vars == <<has, sees, level, pending, branch, hasVoted, remembers, decision, unacknowledged>>

\* The instance that takes the call. Instances are interchangeable.
Preparer == CHOOSE i \in Instances : TRUE

\* A vote covers the branches that its command completes. A store check covers none.
Vote(covers, names) == [covers |-> covers, names |-> names]

TypeOK ==
    /\ has \in [Instances -> SUBSET Stores]
    /\ \A i \in Instances : sees[i] \subseteq has[i]
    /\ level \in Levels
    /\ pending \subseteq Stores
    /\ branch \in [Stores -> {"unused", "written", "prepared", "lost", "committed", "rolledBack"}]
    /\ hasVoted \in BOOLEAN
    /\ remembers \in [Instances -> SUBSET Stores]
    /\ decision \in {"starting", "working", "none", "COMMIT", "ABORT", "collected"}
    /\ unacknowledged \subseteq [covers : SUBSET Stores, names : SUBSET Stores]

Init ==
    /\ has \in [Instances -> {stores \in SUBSET Stores : stores \ Replicas # {}}]
    /\ OnlyAdds => \A i \in Instances : has[i] \subseteq has[Preparer]
    /\ sees = [i \in Instances |-> has[i] \ Replicas]
    /\ level \in Levels
    /\ pending = {}
    /\ branch = [s \in Stores |-> "unused"]
    /\ hasVoted = FALSE
    /\ remembers = [i \in Instances |-> {}]
    /\ decision = "starting"
    /\ unacknowledged = {}

Used == {s \in Stores : branch[s] # "unused"}

Prepared(stores) == {s \in stores : branch[s] = "prepared"}

Finish(stores, state) == branch' = [s \in Stores |-> IF s \in Prepared(stores) THEN state ELSE branch[s]]

-----------------------------------------------------------------------------------
\* The databases (ReplicaRule)

\* The server behind the data source is demoted, or promoted. The instance does not notice yet.
Switch(i, s) ==
    /\ s \in has[i] \cap FailingOver
    /\ sees' = [sees EXCEPT ![i] = IF s \in @ THEN @ \ {s} ELSE @ \cup {s}]
    /\ UNCHANGED <<has, level, pending, branch, hasVoted, remembers, decision, unacknowledged>>

\* A listing shows which branches have ended.
List(i, stores) ==
    pending' = IF i = Preparer THEN {s \in pending : s \notin stores \cap sees[i] \/ branch'[s] = "prepared"} ELSE pending

\* A listing from a replica fails, unless it is one of several stores and the instance does not wait for its branch there.
CanList(i, stores) == \A s \in stores \ sees[i] : Cardinality(stores) > 1 /\ ~(i = Preparer /\ s \in pending)

-----------------------------------------------------------------------------------
\* The vote (VoteNumbers)

Alike(s, t) == s = t \/ {s, t} \subseteq Lookalikes

Own == has[Preparer]

\* The tables include a single database in their number.
Sharing == IF Own \cap Tables # {} /\ Cardinality((Own \ Tables) \ Replicas) = 1 THEN Own \ Replicas ELSE Own \cap Tables

NameOf(s) ==
    IF Naming = "sum" THEN (IF Cardinality(Own) > 1 THEN Own ELSE {})
    ELSE IF s \in Sharing THEN (IF Cardinality(Own) > 1 THEN Sharing ELSE {})
    ELSE IF AvoidsLookalikes /\ \E t \in Own \ {s} : Alike(s, t) THEN {}
    ELSE {s}

Votes ==
    LET names == {NameOf(s) : s \in Used} IN
    IF level < 3 THEN {Vote({s \in Used : NameOf(s) = name}, name) : name \in names}
    ELSE {Vote(Used, {})} \cup {Vote({}, name) : name \in IF ChecksStores THEN names \ {{}} ELSE {}}

\* Only a primary accepts a write.
Work ==
    /\ decision = "starting"
    /\ \E used \in (SUBSET sees[Preparer]) \ {{}} :
        /\ Cardinality(used \cap Lookalikes) <= 1
        /\ branch' = [s \in Stores |-> IF s \in used THEN "written" ELSE "unused"]
    /\ decision' = "working"
    /\ UNCHANGED <<has, sees, level, pending, hasVoted, remembers, unacknowledged>>

\* A demoted MySQL server prepares a branch, which the new primary never receives.
Prepare ==
    /\ decision = "working"
    /\ IF ChecksRole /\ Used \ sees[Preparer] # {}
       THEN /\ branch' = [s \in Stores |-> IF s \in Used THEN "rolledBack" ELSE "unused"]
            /\ decision' = "ABORT"
            /\ UNCHANGED <<pending, hasVoted, unacknowledged>>
       ELSE /\ branch' = [s \in Stores |-> IF s \notin Used THEN "unused" ELSE IF s \in sees[Preparer] THEN "prepared" ELSE "lost"]
            /\ decision' = "none"
            /\ pending' = Used
            /\ hasVoted' = TRUE
            /\ unacknowledged' = Votes
    /\ UNCHANGED <<has, sees, level, remembers>>

-----------------------------------------------------------------------------------
\* The initiating service

Decide ==
    /\ decision = "none"
    /\ decision' = "COMMIT"
    /\ UNCHANGED <<has, sees, level, pending, branch, hasVoted, remembers, unacknowledged>>

Collect ==
    /\ decision = "COMMIT"
    /\ unacknowledged = {}
    /\ decision' = "collected"
    /\ UNCHANGED <<has, sees, level, pending, branch, hasVoted, remembers, unacknowledged>>

-----------------------------------------------------------------------------------
\* The called service (Stores, BranchOrders and CommitEvidence)

Recognizes(i, v) == v.names # {} /\ \A s \in v.names : \E t \in has[i] : Alike(s, t)

\* A sum that an instance does not recognize leads to all its stores, and the name of an unknown database to none.
Visited(i, v) ==
    IF Recognizes(i, v) THEN {t \in has[i] : \E s \in v.names : Alike(s, t)}
    ELSE IF Cardinality(v.names) = 1 THEN {} ELSE has[i]

OnPrimaries(i, v) == Visited(i, v) \subseteq sees[i]

Completed(i, v) == v.covers \cap Visited(i, v) \cap sees[i]

TookTheCall(i) == i = Preparer /\ hasVoted

\* The only table of an instance is not named, and its vote rests on the waiting period if the receiver lacks that table.
WaitedOut(i, v) == (WaitSuffices \/ v.covers \subseteq Tables) => Prepared(Stores \ has[i]) = {}

HasEvidence(i, v) ==
    IF v.names # {} THEN Recognizes(i, v) /\ OnPrimaries(i, v)
    ELSE \/ Prepared(Completed(i, v)) # {} \/ remembers[i] \cap v.covers # {}
         \/ WaitedOut(i, v) /\ OnPrimaries(i, v)

AcknowledgesWork(i, v) ==
    \/ TookTheCall(i) /\ v.covers \subseteq sees[i] \* it commits its branches without a listing
    \/ CanList(i, Visited(i, v)) /\ (TookTheCall(i) \/ HasEvidence(i, v))
    \/ "vote" \in TrustsReplica /\ TookTheCall(i)
    \/ "name" \in TrustsReplica /\ Recognizes(i, v)
    \/ "wait" \in TrustsReplica /\ v.names = {} /\ WaitedOut(i, v)

AcknowledgesCheck(i, v) ==
    /\ Prepared(Visited(i, v) \cap sees[i]) = {}
    /\ Recognizes(i, v)
    /\ OnPrimaries(i, v) \/ "check" \in TrustsReplica

\* The instance commits what it sees, whether or not it can acknowledge.
Command(i, v) ==
    /\ decision = "COMMIT"
    /\ v \in unacknowledged
    /\ Finish(Completed(i, v), "committed")
    /\ remembers' = [remembers EXCEPT ![i] = @ \cup Prepared(Completed(i, v))]
    /\ List(i, Visited(i, v))
    /\ LET acknowledges == IF v.covers = {} THEN AcknowledgesCheck(i, v) ELSE AcknowledgesWork(i, v)
       IN unacknowledged' = IF acknowledges THEN unacknowledged \ {v} ELSE unacknowledged
    /\ UNCHANGED <<has, sees, level, hasVoted, decision>>

\* Recovery records ABORT unless decided. A collected COMMIT looks like no decision.
Recover(i) ==
    /\ IF decision = "COMMIT"
       THEN Finish(sees[i], "committed") /\ remembers' = [remembers EXCEPT ![i] = @ \cup Prepared(sees[i])]
       ELSE Finish(sees[i], "rolledBack") /\ UNCHANGED remembers
    /\ List(i, has[i])
    /\ decision' = IF decision = "none" /\ Prepared(sees[i]) # {} THEN "ABORT" ELSE decision
    /\ UNCHANGED <<has, sees, level, hasVoted, unacknowledged>>

Restart(i) ==
    /\ hasVoted' = (hasVoted /\ i # Preparer)
    /\ remembers' = [remembers EXCEPT ![i] = {}]
    /\ pending' = IF i = Preparer THEN {} ELSE pending
    /\ UNCHANGED <<has, sees, level, branch, decision, unacknowledged>>

\* Bug: the copy's log has the same id and lacks the incarnation, so the copy's recovery rolls the branch back.
CopyRecovers(s) ==
    /\ ~BindsIncarnation
    /\ Finish({s}, "rolledBack")
    /\ UNCHANGED <<has, sees, level, pending, hasVoted, remembers, decision, unacknowledged>>

-----------------------------------------------------------------------------------
AnyCommand(i) == \E v \in unacknowledged : Command(i, v)

Next ==
    \/ Work
    \/ Prepare
    \/ Decide
    \/ Collect
    \/ \E i \in Instances : AnyCommand(i) \/ Recover(i) \/ Restart(i) \/ \E s \in Stores : Switch(i, s)
    \/ \E s \in Stores : CopyRecovers(s)

Spec ==
    /\ Init /\ [][Next]_vars /\ WF_vars(Work) /\ WF_vars(Prepare) /\ WF_vars(Collect)
    /\ \A i \in Instances : WF_vars(AnyCommand(i)) /\ WF_vars(Recover(i))

Atomicity ==
    \A s \in Stores :
        /\ branch[s] \in {"rolledBack", "lost"} => decision \notin {"COMMIT", "collected"}
        /\ branch[s] = "committed" => decision \in {"COMMIT", "collected"}

\* BranchWatcher runs the callbacks of a call and releases its locks once recovery's listings succeed and lack its branches.
WatcherSeesEnd ==
    /\ hasVoted
    /\ Prepared(sees[Preparer]) = {}
    /\ \A s \in Used \ sees[Preparer] : s \notin pending \/ "watch" \in TrustsReplica

CallbacksFollowBranches == WatcherSeesEnd => Prepared(Stores) = {}

FailoversEnd == <>[](\A i \in Instances : has[i] \ sees[i] \subseteq Replicas)

Completes == FailoversEnd => <>[](Prepared(Stores) = {} /\ decision \in {"ABORT", "collected"})
===================================================================================
