import synod
from shop import checked
from tqdm import tqdm
from tqdm.contrib.concurrent import thread_map


@synod.task
def progress_bar(text: str) -> int:
    return checked(max(int(row) for row in tqdm([text] * 3)))


@synod.task
def threads(text: str) -> int:
    return checked(max(thread_map(int, [text] * 3, max_workers=2)))
