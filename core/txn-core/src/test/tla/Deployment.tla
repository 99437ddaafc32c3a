-------------------------------- MODULE Deployment --------------------------------
(***********************************************************************************)
(* Phase two of one call, when the instances of the called service see different   *)
(* stores and a copy of the environment lists the same prepared branches.          *)
(*                                                                                 *)
(* Stores forget completed branches, as XA resources do. The log is a write-once   *)
(* register (see JdbcLog), whose COMMIT is collected after one acknowledgement.    *)
(* Any instance can receive the command, any number of times.                      *)
(*                                                                                 *)
(* One rule rests on time: an instance that finds no trace of a single-store       *)
(* delivery acknowledges it after a waiting period. The model assumes that an      *)
(* instance which sees the store has run recovery by then (WaitedOut).             *)
(*                                                                                 *)
(* Left out: hash collisions, duplicate deliveries (see RemoteBranches), and       *)
(* instances of releases that lack these rules.                                    *)
(***********************************************************************************)
EXTENDS FiniteSets, Naturals

CONSTANTS
    Stores,
    Instances,
    NamesStores,       \* an instance with several stores names them in its vote; FALSE: the vote names none
    WaitsForRecovery,  \* finding nothing is no evidence at first; FALSE: it acknowledges COMMIT at once
    BindsIncarnation   \* a copied log never aborts the original's transactions; FALSE: it takes them for retired

VARIABLES
    sees,              \* the stores of each instance
    preparer,          \* the instance that took the call
    branch,            \* the state of the call's work in each store
    remembers,         \* instances that prepared or committed a branch, and have not restarted
    decision,
    acknowledged

vars == <<sees, preparer, branch, remembers, decision, acknowledged>>

TypeOK ==
    /\ sees \in [Instances -> SUBSET Stores]
    /\ preparer \in Instances
    /\ branch \in [Stores -> {"unused", "prepared", "committed", "rolledBack"}]
    /\ remembers \subseteq Instances
    /\ decision \in {"none", "COMMIT", "ABORT", "collected"}
    /\ acknowledged \in BOOLEAN

Init ==
    /\ sees \in [Instances -> (SUBSET Stores) \ {{}}]
    /\ preparer \in Instances
    /\ \E used \in (SUBSET sees[preparer]) \ {{}} :
        branch = [s \in Stores |-> IF s \in used THEN "prepared" ELSE "unused"]
    /\ remembers = {preparer}
    /\ decision = "none"
    /\ acknowledged = FALSE

Prepared(stores) == {s \in stores : branch[s] = "prepared"}

Finish(stores, state) == branch' = [s \in Stores |-> IF s \in Prepared(stores) THEN state ELSE branch[s]]

-----------------------------------------------------------------------------------
\* The initiating service

Decide ==
    /\ decision = "none"
    /\ decision' = "COMMIT"
    /\ UNCHANGED <<sees, preparer, branch, remembers, acknowledged>>

Collect ==
    /\ decision = "COMMIT"
    /\ acknowledged
    /\ decision' = "collected"
    /\ UNCHANGED <<sees, preparer, branch, remembers, acknowledged>>

-----------------------------------------------------------------------------------
\* The called service

Named == NamesStores /\ Cardinality(sees[preparer]) > 1

WaitedOut == Prepared(Stores) = {}

HasEvidence(i) ==
    IF Named THEN sees[preparer] \subseteq sees[i]
    ELSE Prepared(sees[i]) # {} \/ i \in remembers \/ WaitedOut \/ ~WaitsForRecovery

Remember(i) == remembers' = IF Prepared(sees[i]) = {} THEN remembers ELSE remembers \cup {i}

\* The instance commits what it sees, whether or not it can acknowledge.
Command(i) ==
    /\ decision = "COMMIT"
    /\ Finish(sees[i], "committed")
    /\ Remember(i)
    /\ acknowledged' = (acknowledged \/ HasEvidence(i))
    /\ UNCHANGED <<sees, preparer, decision>>

\* Recovery records ABORT unless decided. A collected COMMIT looks like no decision.
Recover(i) ==
    /\ Prepared(sees[i]) # {}
    /\ IF decision = "COMMIT"
       THEN Finish(sees[i], "committed") /\ Remember(i)
       ELSE Finish(sees[i], "rolledBack") /\ UNCHANGED remembers
    /\ decision' = IF decision = "none" THEN "ABORT" ELSE decision
    /\ UNCHANGED <<sees, preparer, acknowledged>>

Restart(i) ==
    /\ remembers' = remembers \ {i}
    /\ UNCHANGED <<sees, preparer, branch, decision, acknowledged>>

\* Bug: the copy's log has the same id and lacks the incarnation, so the copy's recovery rolls the branch back.
CopyRecovers(s) ==
    /\ ~BindsIncarnation
    /\ Finish({s}, "rolledBack")
    /\ UNCHANGED <<sees, preparer, remembers, decision, acknowledged>>

-----------------------------------------------------------------------------------
Next ==
    \/ Decide
    \/ Collect
    \/ \E i \in Instances : Command(i) \/ Recover(i) \/ Restart(i)
    \/ \E s \in Stores : CopyRecovers(s)

Spec == Init /\ [][Next]_vars /\ WF_vars(Collect) /\ \A i \in Instances : WF_vars(Command(i)) /\ WF_vars(Recover(i))

Atomicity ==
    \A s \in Stores :
        /\ branch[s] = "rolledBack" => decision \notin {"COMMIT", "collected"}
        /\ branch[s] = "committed" => decision \in {"COMMIT", "collected"}

Completes == <>[](Prepared(Stores) = {} /\ decision \in {"ABORT", "collected"})
===================================================================================
