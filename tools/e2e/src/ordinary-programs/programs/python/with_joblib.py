import synod
from joblib import Parallel, delayed
from shop import checked


@synod.task
def processes(text: str) -> int:
    """joblib keeps its processes, and the thread that manages them, for the next call."""
    return checked(max(Parallel(n_jobs=2)(delayed(int)(text) for _ in range(4))))
