import synod
from shop import checked


@synod.task
def threads(text: str) -> int:
    # This import happens during a job, and sets the variable KMP_INIT_AT_FORK.
    from joblib import Parallel, delayed

    return checked(max(Parallel(n_jobs=2, prefer="threads")(delayed(int)(text) for _ in range(4))))
