"""python_reference.py FOLDER BASE VERSION: writes the Python library's API reference with pdoc."""

import sys
from pathlib import Path
from typing import is_typeddict

import django
import pdoc
import synod
from django.conf import settings

# The modules that applications import. pdoc's own search for submodules would add the internal ones.
MODULES = [
    "synod",
    "synod.celery",
    "synod.django",
    "synod.django.backend",
    "synod.models",
    "synod.opentelemetry",
    "synod.testing",
]


def load_modules():
    # Django's task backends can be imported only in a configured project.
    settings.configure()
    django.setup()
    # The package imports its client on first use, and pdoc sees only the names that it has already.
    vars(synod).update({name: getattr(synod, name) for name in synod.__all__})
    return {name: pdoc.doc.Module.from_name(name) for name in MODULES}


def hide_dict_methods(cls):
    """pdoc gives a TypedDict the methods of dict, and then takes a key such as `items` for the method."""
    if is_typeddict(cls.obj):
        cls._member_objects = dict.fromkeys(cls.obj.__annotations__, pdoc.doc_types.empty)


def show_inherited_members(cls):
    """pdoc hides what a class inherits from an internal module, so show all that it inherits from Synod as its own."""
    from_synod = [member for member in cls.members.values() if member.taken_from[0].startswith("synod")]
    cls.own_members += [member for member in from_synod if member not in cls.own_members]
    cls.inherited_members = {}


def show_resources(client_class):
    """Shows the methods of attributes such as `client.schedules`, whose classes are not exported."""
    # A client doesn't connect until it is used.
    client = client_class.obj("localhost:7401")
    for position, member in enumerate(client_class.own_members):
        resource = type(vars(client).get(member.name))
        if resource.__module__.startswith("synod.client.") and not member.name.startswith("_"):
            doc = pdoc.doc.Class("synod", member.qualname, resource, (resource.__module__, resource.__qualname__))
            doc.own_members = [method for method in doc.own_members if method.name != "__init__"]
            client_class.own_members[position] = doc


def render(modules, base, version):
    """Returns the text of each file."""
    pdoc.render.configure(
        docformat="google",
        favicon=f"{base}icon.svg",
        footer_text=f"Synod {version}",
        show_source=False,
        template_directory=Path(__file__).with_name("pdoc"),
    )
    pdoc.render.env.globals["manual_url"] = base
    files = {f"{name.replace('.', '/')}.html": pdoc.render.html_module(modules[name], modules) for name in modules}
    return {**files, "index.html": pdoc.render.html_index(modules), "search.js": pdoc.render.search_index(modules)}


def main(folder, base, version):
    modules = load_modules()
    for module in modules.values():
        for cls in module.classes:
            hide_dict_methods(cls)
            show_inherited_members(cls)
    for name in ["Client", "AsyncClient"]:
        show_resources(modules["synod"].members[name])
    for name, text in render(modules, base, version).items():
        path = Path(folder, name)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")


main(*sys.argv[1:])
